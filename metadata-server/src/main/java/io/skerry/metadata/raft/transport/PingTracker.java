package io.skerry.metadata.raft.transport;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What has become of the pings that a server sends to its peers, a round each second. Rounds are
/// counted and no time: a server that has stood still itself misses nobody (ADR 0130).
public final class PingTracker {
  /// Far enough apart that a peer which dies is not missed by one while another says it is reached.
  private static final int REACHED_WITHIN = 2;

  private static final int MISSED_AFTER = 5;

  /// By then the others have connected to a peer that is back, too.
  private static final int STEADY_AFTER = 4;

  private final Map<String, Rounds> peers = new HashMap<>();
  private List<String> learners = List.of();

  private static final class Rounds {
    long silent;

    /// In which it has answered since it was missed.
    long answered;

    /// In a row in which it has said that it gets no answer from here.
    long unheard;

    boolean oneWay() {
      return unheard >= STEADY_AFTER;
    }
  }

  /// Who is asked beside the voters.
  public synchronized void include(List<String> addresses) {
    learners = List.copyOf(addresses);
  }

  /// Begins a round, and tells who is asked in it.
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

  /// @param heard whether its own pings get here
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

  /// Who has not answered lately; the answer to a ping names them.
  synchronized Set<String> silent() {
    return those(it -> it.silent > REACHED_WITHIN);
  }

  /// Whether most of these answer this server and cannot call it. Raft would let it lead.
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
