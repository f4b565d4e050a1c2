package io.skerry.metadata.raft.transport;

import java.util.Set;

/// Which other metadata servers one of them can call and be called by, by their addresses. One that
/// has just come or gone is in neither set.
public record PeerReachability(Set<String> reached, Set<String> missed) {
  public PeerReachability {
    reached = Set.copyOf(reached);
    missed = Set.copyOf(missed);
  }
}
