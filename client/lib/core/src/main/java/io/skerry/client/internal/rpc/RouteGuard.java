package io.skerry.client.internal.rpc;

import java.util.Optional;

/// Ends the calls to a cluster that no longer serves their scope (ADR 0053). Thread-safe.
public interface RouteGuard {
  /// For a client that stays with its cluster.
  RouteGuard NONE = new RouteGuard() {};

  /// Returns a number that changes when this cluster regains a scope.
  default long tenure(String scope) {
    return 0;
  }

  /// Returns where the scope went, as an error message, if the tenure is over.
  default Optional<String> moved(String scope, long tenure) {
    return Optional.empty();
  }

  /// Explains that a mirror partner does not accept the client.
  ///
  /// @param isFinal whether that partner is the primary, and this cluster does not respond
  record Refusal(String message, boolean isFinal) {}

  /// Returns the refusal that concerns a scope, if any.
  default Optional<Refusal> refusal(String scope) {
    return Optional.empty();
  }

  /// Reports a result or a final error from a server. May block for a few seconds.
  default void onResponse(String scope) {}

  /// Reports that the client's certificate was rejected, or that of every server. May block for a
  /// few seconds.
  default void onUnauthenticated() {}

  /// Reports that a call has been failing for longer than a leader election normally takes.
  default void onStall() {}
}
