package io.skerry.metadata.raft.transport;

import java.util.Set;

/// The addresses of the peers with which a metadata server does or does not have two-way
/// connectivity. A peer whose connectivity has just changed is in neither set.
public record PeerReachability(Set<String> reachable, Set<String> unreachable) {
  public PeerReachability {
    reachable = Set.copyOf(reachable);
    unreachable = Set.copyOf(unreachable);
  }
}
