package io.skerry.metadata.raft.transport;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Tracks the followers that were the first to form a quorum with the leader for the latest
/// replicated entry. This heuristic affects only when entries are sent, never what counts as
/// committed (ADR 0002).
final class FastestQuorum {
  private final Supplier<List<String>> otherVoters;
  private final Set<String> acknowledged = new HashSet<>();
  private Set<String> needed = Set.of();
  private long term;
  private long index;

  /// @param otherVoters supplies the addresses of all voters except this one
  FastestQuorum(Supplier<List<String>> otherVoters) {
    this.otherVoters = otherVoters;
  }

  /// Records that a peer has stored the log of a term up to an index.
  synchronized void onStored(String peer, long inTerm, long upTo) {
    List<String> voters = otherVoters.get();
    if (inTerm < term || (inTerm == term && upTo < index) || !voters.contains(peer)) {
      return;
    }
    if (inTerm > term) {
      needed = Set.of();
    }
    if (inTerm > term || upTo > index) {
      term = inTerm;
      index = upTo;
      acknowledged.clear();
    }
    if (acknowledged.add(peer) && acknowledged.size() == majority(voters)) {
      needed = Set.copyOf(acknowledged);
    }
  }

  /// Returns whether entries of this term are likely to commit without the peer.
  synchronized boolean canCommitWithout(String peer, long inTerm) {
    List<String> voters = otherVoters.get();
    return inTerm == term
        && !needed.contains(peer)
        && needed.size() >= majority(voters)
        && voters.containsAll(needed);
  }

  /// Returns the number of followers needed for a quorum.
  private static int majority(List<String> otherVoters) {
    return (otherVoters.size() + 1) / 2;
  }
}
