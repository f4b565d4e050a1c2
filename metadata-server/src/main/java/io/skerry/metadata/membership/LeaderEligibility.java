package io.skerry.metadata.membership;

import static java.util.Objects.requireNonNull;

import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.pacing.ExponentialBackoff;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Transfers leadership away from a server that is leaving or has a full or corrupt disk, clock
/// skew or a failed link, provided that a better candidate exists. Also moves leadership to a
/// group's preferred leader site, and away from a tie-breaker, and otherwise follows
/// [LeaderSpread].
public final class LeaderEligibility {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderEligibility.class);

  /// Minimum interval between transfers, which gives the new leader time to stabilize.
  private static final Duration MIN_TRANSFER_INTERVAL = Duration.ofSeconds(10);

  /// Interval between a tie-breaker's attempts. One that fails stalls writes for an election
  /// timeout.
  private static final Duration HANDOVER_INTERVAL = Duration.ofSeconds(5);

  /// Initial interval between transfers made only for site preference or to spread leaders. It
  /// doubles each time, because a transfer to a lagging server stalls writes for an election
  /// timeout.
  private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(20);

  private static final Duration MAX_BACKOFF = Duration.ofMinutes(10);

  private final String self;
  private final boolean tieBreaker;
  private final PreferredLeaderSites preferredSites;
  private final Map<Integer, Transfer> lastTransfers = new HashMap<>();
  private final LeaderSpread spread;

  /// @param attempts number of transfers since the last long quiet period
  private record Transfer(long nanos, int attempts) {}

  /// @param self address of this server
  /// @param tieBreaker whether this server must not stay leader
  public LeaderEligibility(String self, boolean tieBreaker, PreferredLeaderSites preferredSites) {
    this.self = self;
    this.tieBreaker = tieBreaker;
    this.preferredSites = preferredSites;
    this.spread = new LeaderSpread(self);
  }

  /// Returns the addresses of the servers that should not be leader, as seen by the root group
  /// leader.
  public static Set<String> ineligible(HeartbeatTracker heartbeats) {
    List<HeartbeatTracker.Voter> servers = heartbeats.voters();
    Set<String> ineligible = new HashSet<>(ineligible(servers));
    List<String> eligible =
        servers.stream()
            .filter(server -> server.peer().isVoter() && !ineligible.contains(server.address()))
            .map(HeartbeatTracker.Voter::address)
            .toList();
    List<String> all = servers.stream().map(HeartbeatTracker.Voter::address).toList();
    ineligible.addAll(heartbeats.links().badlyConnected(all, eligible));
    return ineligible;
  }

  /// Returns the ineligible servers without considering link health.
  static Set<String> ineligible(List<HeartbeatTracker.Voter> voters) {
    long referenceSkew = referenceSkewMillis(voters);
    return Set.copyOf(
        voters.stream()
            .filter(voter ->
                !voter.peer().isActive()
                    || voter.peer().tieBreaker()
                    || voter
                        .report()
                        .filter(report -> ineligible(report, referenceSkew))
                        .isPresent())
            .map(HeartbeatTracker.Voter::address)
            .toList());
  }

  private static boolean ineligible(HeartbeatTracker.Report report, long referenceSkew) {
    return report.space().isFull()
        || !report.corruption().isEmpty()
        || ClockSkewDetector.exceeds(
            ClockSkewDetector.MAX_LEADER_SKEW, report.skewMillis() - referenceSkew);
  }

  public static long referenceSkewMillis(List<HeartbeatTracker.Voter> voters) {
    List<Long> skews =
        voters.stream()
            .flatMap(voter -> voter.report().stream())
            .map(HeartbeatTracker.Report::skewMillis)
            .toList();
    return ClockSkewDetector.referenceSkewMillis(skews, voters.size());
  }

  /// Transfers leadership of each group that this server leads and for which a better candidate
  /// exists.
  void step(List<GroupReplica> replicas, Set<String> ineligible) {
    for (GroupReplica replica : replicas) {
      if (!replica.isLeader()) {
        continue;
      }
      if (tieBreaker) {
        handOver(replica, replicas.getFirst().leaderAddress(), ineligible);
        continue;
      }
      Set<String> preferred = preferredSites.servers(replica.group());
      boolean selfIneligible = ineligible.contains(self);
      long now = System.nanoTime();
      if (!isTransferDue(replica.group(), selfIneligible, now)) {
        continue;
      }
      Optional<String> target = successor(self, replica.reachableVoters(), ineligible, preferred);
      if (target.isPresent()) {
        recordTransfer(replica.group(), now);
        LOG.atLevel(selfIneligible ? Level.WARN : Level.INFO)
            .addKeyValue("group", replica.group())
            .addKeyValue("to", target.get())
            .log(
                selfIneligible
                    ? "transferring leadership: this server is leaving, or has a full or corrupt"
                        + " disk, clock skew or a failed network link"
                    : "transferring leadership to the preferred leader site");
        var _ = replica.leadership().transferTo(target.get());
      }
    }
    if (!tieBreaker) {
      spreadLeaders(replicas, ineligible);
    }
  }

  private boolean isTransferDue(int group, boolean urgent, long now) {
    Transfer previous = lastTransfers.get(group);
    return previous == null
        || now - previous.nanos()
            >= (urgent ? MIN_TRANSFER_INTERVAL : preferredSiteBackoff(previous.attempts()))
                .toNanos();
  }

  private void recordTransfer(int group, long now) {
    Transfer previous = lastTransfers.get(group);
    boolean recent = previous != null && now - previous.nanos() <= 2 * MAX_BACKOFF.toNanos();
    lastTransfers.put(
        group, new Transfer(now, previous != null && recent ? previous.attempts() + 1 : 1));
  }

  /// @param replicas the root group first
  private void spreadLeaders(List<GroupReplica> replicas, Set<String> ineligible) {
    Map<Integer, GroupReplica> data = new TreeMap<>();
    replicas.stream().skip(1).forEach(replica -> data.put(replica.group(), replica));
    long now = System.nanoTime();
    List<LeaderSpread.Group> groups =
        data.values().stream().map(it -> describe(it, ineligible)).toList();
    boolean busy = replicas.stream().anyMatch(it -> it.leadership().isTransferScheduled());
    spread
        .next(
            groups,
            group -> !busy && isTransferDue(group, false, now),
            replicas.getFirst().leaderAddress(),
            now)
        .ifPresent(it -> {
          recordTransfer(it.group(), now);
          LOG.atInfo()
              .addKeyValue("group", it.group())
              .addKeyValue("to", it.target())
              .log("transferring leadership to spread the leaders");
          var _ = requireNonNull(data.get(it.group())).leadership().transferTo(it.target());
        });
  }

  private LeaderSpread.Group describe(GroupReplica replica, Set<String> ineligible) {
    Set<String> preferred = replica.isLeader() ? preferredSites.servers(replica.group()) : Set.of();
    return new LeaderSpread.Group(
        replica.group(),
        replica.leaderAddress(),
        replica.appliedIndex(),
        candidates(self, replica.reachableVoters(), ineligible, preferred).stream()
            .collect(Collectors.toMap(it -> it, replica::appliedIndexOf)));
  }

  /// Returns the voters to which `leader` may transfer a group only to spread the leaders.
  ///
  /// @param preferred the servers at the preferred leader site, which restricts the choice unless
  ///   it has no eligible voter; empty if there is no preference
  static List<String> candidates(
      String leader, List<String> reachable, Set<String> ineligible, Set<String> preferred) {
    List<String> eligible = reachable.stream().filter(it -> !ineligible.contains(it)).toList();
    boolean anySite = eligible.stream().noneMatch(preferred::contains);
    return eligible.stream()
        .filter(it -> !it.equals(leader) && (anySite || preferred.contains(it)))
        .toList();
  }

  private void handOver(GroupReplica replica, Optional<String> rootLeader, Set<String> ineligible) {
    long now = System.nanoTime();
    Transfer previous = lastTransfers.get(replica.group());
    if (previous != null && now - previous.nanos() < HANDOVER_INTERVAL.toNanos()) {
      return;
    }
    List<String> others =
        replica.reachableVoters().stream().filter(it -> !it.equals(self)).toList();
    // A target that did not take over is probably lagging, so the next attempt tries another.
    int attempts =
        previous != null && now - previous.nanos() < MIN_TRANSFER_INTERVAL.toNanos()
            ? previous.attempts()
            : 0;
    List<String> targets = handoverOrder(others, rootLeader, ineligible);
    if (!targets.isEmpty()) {
      String target = targets.get(attempts % targets.size());
      lastTransfers.put(replica.group(), new Transfer(now, attempts + 1));
      LOG.atInfo()
          .addKeyValue("group", replica.group())
          .addKeyValue("to", target)
          .log("transferring leadership: this server is a tie-breaker");
      var _ = replica.leadership().transferTo(target);
    }
  }

  /// Orders the successors of a tie-breaker, best first. Even an ineligible one is better than a
  /// leader at the third site, which would keep two sites that cannot reach each other both up. The
  /// root group's leader is preferred, so that all groups end up on the same side of such a split.
  static List<String> handoverOrder(
      List<String> voters, Optional<String> rootLeader, Set<String> ineligible) {
    return voters.stream()
        .sorted(
            Comparator.<String, Boolean>comparing(ineligible::contains)
                .thenComparing(it -> !rootLeader.equals(Optional.of(it))))
        .toList();
  }

  /// Transfers leadership when no eligibility information is available. The target is random, so
  /// that two servers do not pass leadership back and forth forever.
  void transferToRandomPeer(List<GroupReplica> replicas, String reason) {
    long now = System.nanoTime();
    for (GroupReplica replica : replicas) {
      List<String> others =
          replica.reachableVoters().stream().filter(it -> !it.equals(self)).toList();
      Transfer previous = lastTransfers.get(replica.group());
      if (!others.isEmpty()
          && (previous == null || now - previous.nanos() >= MIN_TRANSFER_INTERVAL.toNanos())) {
        lastTransfers.put(replica.group(), new Transfer(now, 1));
        String next = others.get(ThreadLocalRandom.current().nextInt(others.size()));
        LOG.atWarn()
            .addKeyValue("group", replica.group())
            .addKeyValue("to", next)
            .log("transferring leadership: {}", reason);
        var _ = replica.leadership().transferTo(next);
      }
    }
  }

  /// @param attempts number of recent transfers
  static Duration preferredSiteBackoff(int attempts) {
    return new ExponentialBackoff(INITIAL_BACKOFF, MAX_BACKOFF).after(attempts - 1);
  }

  /// Returns the server that should replace `leader`, if any.
  ///
  /// @param preferred the servers at the preferred leader site; empty if there is no preference
  static Optional<String> successor(
      String leader, List<String> reachable, Set<String> ineligible, Set<String> preferred) {
    List<String> eligible =
        reachable.stream().filter(voter -> !ineligible.contains(voter)).toList();
    Optional<String> atPreferredSite = eligible.stream().filter(preferred::contains).findFirst();
    if (ineligible.contains(leader)) {
      return atPreferredSite.or(() -> eligible.stream().findFirst());
    }
    return preferred.contains(leader) ? Optional.empty() : atPreferredSite;
  }
}
