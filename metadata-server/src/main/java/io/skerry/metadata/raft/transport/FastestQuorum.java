package io.skerry.metadata.raft.transport;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// The followers that a leader waits for: those that were the first to make a majority with it for
/// the newest entry that has one. A guess that decides when entries are sent, never what counts as
/// committed (ADR 0099).
final class FastestQuorum {
  private final Supplier<List<String>> others;
  private final Set<String> answered = new HashSet<>();
  private Set<String> needed = Set.of();
  private long term;
  private long index;

  /// @param others addresses of all voters but this one
  FastestQuorum(Supplier<List<String>> others) {
    this.others = others;
  }

  /// A peer has stored the log of this term up to this index.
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

  /// Whether entries of this term are likely to be committed without this peer.
  synchronized boolean spare(String peer, long inTerm) {
    List<String> voters = others.get();
    return inTerm == term
        && !needed.contains(peer)
        && needed.size() >= majority(voters)
        && voters.containsAll(needed);
  }

  /// How many of the others make one with the leader.
  private static int majority(List<String> others) {
    return (others.size() + 1) / 2;
  }
}
