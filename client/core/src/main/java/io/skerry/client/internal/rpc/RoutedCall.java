package io.skerry.client.internal.rpc;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;

/// A request to be routed to the leader of a scope.
///
/// @param scope a namespace name, or the empty string for the root group
/// @param mutation whether a lost response leaves the outcome unknown
/// @param impersonation the impersonated user; empty for the client's own identity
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
