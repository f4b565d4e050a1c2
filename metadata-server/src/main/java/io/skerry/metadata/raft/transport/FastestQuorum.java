package io.skerry.metadata.raft.transport;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Tracks the followers that were the first to form a quorum with the leader for the latest
/// replicated entry. This heuristic affects only when entries are sent, never what counts as
/// committed (ADR 0099).
final class FastestQuorum {
  private final Supplier<List<String>> others;
  private final Set<String> answered = new HashSet<>();
  private Set<String> needed = Set.of();
  private long term;
  private long index;

  /// @param otherVoters supplies the addresses of all voters except this one
  FastestQuorum(Supplier<List<String>> others) {
    this.others = others;
  }

  /// Records that a peer has stored the log of a term up to an index.
  synchronized void stored(String peer, long inTerm, long upTo) {
    List<String> voters = others.get();
    if (inTerm < term || (inTerm == term && upTo < index) || !voters.contains(peer)) {
      return;
    }
    if (inTerm > term) {
      needed = Set.of();
    }
    if (inTerm > term || upTo > index) {
      term = inTerm;
      index = upTo;
      answered.clear();
    }
    if (answered.add(peer) && answered.size() == majority(voters)) {
      needed = Set.copyOf(answered);
    }
  }

  /// Returns whether entries of this term are likely to commit without the peer.
  synchronized boolean spare(String peer, long inTerm) {
    List<String> voters = others.get();
    return inTerm == term
        && !needed.contains(peer)
        && needed.size() >= majority(voters)
        && voters.containsAll(needed);
  }

  /// Returns the number of followers needed for a quorum.
  private static int majority(List<String> others) {
    return (others.size() + 1) / 2;
  }
}
