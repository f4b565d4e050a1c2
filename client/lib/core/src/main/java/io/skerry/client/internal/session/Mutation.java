package io.skerry.client.internal.session;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.RequestId;
import io.skerry.transport.auth.Impersonation;
import java.util.Optional;
import java.util.function.Function;

/// A request to apply exactly once.
///
/// @param request builds the message for a request ID
/// @param impersonation the impersonated user; empty for the client's own identity
/// @param unresolved receives the request if it times out; the next mutation with it must be the
///   same one
public record Mutation<Q, R>(
    String scope,
    MethodDescriptor<Q, R> method,
    Function<RequestId, Q> request,
    Optional<Impersonation> impersonation,
    Optional<UnresolvedMutation> unresolved) {
  public Mutation(
      String scope,
      MethodDescriptor<Q, R> method,
      Function<RequestId, Q> request,
      Optional<Impersonation> impersonation) {
    this(scope, method, request, impersonation, Optional.empty());
  }
}
