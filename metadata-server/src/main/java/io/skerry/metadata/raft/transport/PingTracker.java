package io.skerry.metadata.raft.transport;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Derives peer reachability from pings sent once per second. Counts rounds instead of elapsed
/// time, so that a server that was itself paused does not report its peers as unreachable (ADR
/// 0130).
public final class PingTracker {
  /// The gap between these thresholds keeps servers from reporting a failed peer as reachable and
  /// unreachable at the same time.
  private static final int REACHED_WITHIN = 2;

  private static final int MISSED_AFTER = 5;

  /// Allows time for the other servers to reconnect to a returning peer as well.
  private static final int STEADY_AFTER = 4;

  private final Map<String, Rounds> peers = new HashMap<>();
  private List<String> learners = List.of();

  private static final class Rounds {
    long silent;

    /// Rounds with a response since the peer was last unreachable.
    long answered;

    /// Consecutive rounds in which the peer reported that its pings to this server fail.
    long unheard;

    boolean oneWay() {
      return unheard >= STEADY_AFTER;
    }
  }

  /// Sets the learners to ping in addition to the voters.
  public synchronized void include(List<String> addresses) {
    learners = List.copyOf(addresses);
  }

  /// Starts a round and returns the peers to ping.
  synchronized Set<String> round(Collection<String> voters) {
    Set<String> asked = new HashSet<>(voters);
    asked.addAll(learners);
    peers.keySet().retainAll(asked);
    for (String address : asked) {
      Rounds rounds = peers.computeIfAbsent(address, _ -> new Rounds());
      if (++rounds.silent > MISSED_AFTER) {
        rounds.answered = 0;
        rounds.unheard = 0;
      }
    }
    return asked;
  }

  /// @param inboundOk whether the peer's own pings to this server succeed
  synchronized void answered(String address, boolean heard) {
    Rounds rounds = peers.get(address);
    if (rounds != null && rounds.silent > 0) {
      rounds.silent = 0;
      rounds.answered++;
      rounds.unheard = heard ? 0 : rounds.unheard + 1;
    }
  }

  public synchronized PeerReachability reach() {
    return new PeerReachability(
        those(it -> it.silent <= REACHED_WITHIN && it.answered >= STEADY_AFTER && it.unheard == 0),
        those(it -> it.silent > MISSED_AFTER || it.oneWay()));
  }

  /// Returns the peers that have not responded recently. Ping responses carry this list.
  synchronized Set<String> silent() {
    return those(it -> it.silent > REACHED_WITHIN);
  }

  /// Returns whether a majority of the voters respond to this server but cannot call it. Raft alone
  /// would let such a server remain leader.
  public synchronized boolean deafTo(List<String> voters) {
    return those(Rounds::oneWay).stream().filter(voters::contains).count() > voters.size() / 2;
  }

  private Set<String> those(Predicate<Rounds> which) {
    return peers.entrySet().stream()
        .filter(peer -> which.test(peer.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
