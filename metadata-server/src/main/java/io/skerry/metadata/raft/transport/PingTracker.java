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
/// 0003).
public final class PingTracker {
  /// The gap between these thresholds keeps servers from reporting a failed peer as reachable and
  /// unreachable at the same time.
  private static final int REACHABLE_WITHIN_ROUNDS = 2;

  private static final int UNREACHABLE_AFTER_ROUNDS = 5;

  /// Allows time for the other servers to reconnect to a returning peer as well.
  private static final int STABLE_AFTER_ROUNDS = 4;

  private final Map<String, Rounds> peers = new HashMap<>();
  private List<String> extraPeers = List.of();

  private static final class Rounds {
    long sinceResponse;

    /// Rounds with a response since the peer was last unreachable.
    long responded;

    /// Consecutive rounds in which the peer reported that its pings to this server fail.
    long inboundFailures;

    boolean isOneWay() {
      return inboundFailures >= STABLE_AFTER_ROUNDS;
    }
  }

  /// Sets the peers to ping in addition to the voters of the applied configurations.
  public synchronized void setExtraPeers(List<String> addresses) {
    extraPeers = List.copyOf(addresses);
  }

  /// Starts a round and returns the peers to ping.
  synchronized Set<String> startRound(Collection<String> voters) {
    Set<String> targets = new HashSet<>(voters);
    targets.addAll(extraPeers);
    peers.keySet().retainAll(targets);
    for (String address : targets) {
      Rounds rounds = peers.computeIfAbsent(address, _ -> new Rounds());
      if (++rounds.sinceResponse > UNREACHABLE_AFTER_ROUNDS) {
        rounds.responded = 0;
        rounds.inboundFailures = 0;
      }
    }
    return targets;
  }

  /// @param inboundOk whether the peer's own pings to this server succeed
  synchronized void onResponse(String address, boolean inboundOk) {
    Rounds rounds = peers.get(address);
    if (rounds != null && rounds.sinceResponse > 0) {
      rounds.sinceResponse = 0;
      rounds.responded++;
      rounds.inboundFailures = inboundOk ? 0 : rounds.inboundFailures + 1;
    }
  }

  public synchronized PeerReachability reachability() {
    return new PeerReachability(
        peersMatching(it ->
            it.sinceResponse <= REACHABLE_WITHIN_ROUNDS
                && it.responded >= STABLE_AFTER_ROUNDS
                && it.inboundFailures == 0),
        peersMatching(it -> it.sinceResponse > UNREACHABLE_AFTER_ROUNDS || it.isOneWay()));
  }

  /// Returns the peers that responded in this round or the previous one.
  public synchronized Set<String> connectedPeers() {
    return peersMatching(it -> it.responded > 0 && it.sinceResponse <= 1);
  }

  /// Returns the peers that have not responded recently. Ping responses carry this list.
  synchronized Set<String> unresponsivePeers() {
    return peersMatching(it -> it.sinceResponse > REACHABLE_WITHIN_ROUNDS);
  }

  /// Returns whether a majority of the voters respond to this server but cannot call it. Raft alone
  /// would let such a server remain leader.
  public synchronized boolean isUnreachableFromMajority(List<String> voters) {
    return peersMatching(Rounds::isOneWay).stream().filter(voters::contains).count()
        > voters.size() / 2;
  }

  private Set<String> peersMatching(Predicate<Rounds> filter) {
    return peers.entrySet().stream()
        .filter(peer -> filter.test(peer.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
