package io.skerry.storage.chunk;

import java.util.Optional;

/// Provides the node's current membership.
@FunctionalInterface
public interface MembershipView {
  /// Returns the membership, or empty if the node has no valid lease and must not serve requests.
  Optional<Membership> serving();
}
