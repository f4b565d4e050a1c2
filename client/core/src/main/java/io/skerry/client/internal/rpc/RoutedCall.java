package io.skerry.client.internal.rpc;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;

/// One call on its way to the leader of a scope.
///
/// @param scope name of a namespace, or "" for group 0
/// @param mutation whether a lost answer leaves the outcome open
/// @param impersonation whom it is made for; empty: the client itself
public record RoutedCall<Q, R>(
    String scope,
    MethodDescriptor<Q, R> method,
    Q request,
    boolean mutation,
    Deadline deadline,
    Optional<Impersonation> impersonation) {
  public RoutedCall(
      String scope, MethodDescriptor<Q, R> method, Q request, boolean mutation, Deadline deadline) {
    this(scope, method, request, mutation, deadline, Optional.empty());
  }
}
