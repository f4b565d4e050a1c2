package io.skerry.metadata.membership;

import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Transfers leadership away from a server that is leaving or has a full or corrupt disk, clock
/// skew or a failed link, provided that a better candidate exists. Also moves leadership to a
/// group's preferred leader site.
public final class LeaderEligibility {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderEligibility.class);

  /// Minimum interval between transfers, which gives the new leader time to stabilize.
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /// Initial interval between transfers made only for site preference. It doubles each time,
  /// because a transfer to a lagging server stalls writes for an election timeout.
  private static final Duration PAUSE_BEFORE_HOME = Duration.ofSeconds(20);

  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final String self;
  private final PreferredLeaderSites homes;
  private final Map<Integer, HandedOver> last = new HashMap<>();

  /// @param attempts number of transfers since the last long quiet period
  private record HandedOver(long nanos, int times) {}

  /// @param self address of this server
  public LeaderEligibility(String self, PreferredLeaderSites homes) {
    this.self = self;
    this.homes = homes;
  }

  /// Returns the addresses of the servers that should not be leader, as seen by the root group
  /// leader.
  public static Set<String> unfit(HeartbeatTracker ledger) {
    List<HeartbeatTracker.Voter> servers = ledger.voters();
    Set<String> unfit = new HashSet<>(unfit(servers));
    List<String> fit =
        servers.stream()
            .filter(server -> server.peer().votes() && !unfit.contains(server.address()))
            .map(HeartbeatTracker.Voter::address)
            .toList();
    List<String> all = servers.stream().map(HeartbeatTracker.Voter::address).toList();
    unfit.addAll(ledger.lines().badlyConnected(all, fit));
    return unfit;
  }

  /// Returns the ineligible servers without considering link health.
  static Set<String> unfit(List<HeartbeatTracker.Voter> voters) {
    long right = rightMillis(voters);
    return Set.copyOf(
        voters.stream()
            .filter(
                voter ->
                    !voter.peer().wanted()
                        || voter.report().filter(report -> unfit(report, right)).isPresent())
            .map(HeartbeatTracker.Voter::address)
            .toList());
  }

  private static boolean unfit(HeartbeatTracker.Report report, long rightMillis) {
    return report.space().full()
        || !report.damage().isEmpty()
        || ClockSkewDetector.beyond(ClockSkewDetector.UNFIT, report.skewMillis() - rightMillis);
  }

  public static long rightMillis(List<HeartbeatTracker.Voter> voters) {
    List<Long> skews =
        voters.stream()
            .flatMap(voter -> voter.report().stream())
            .map(HeartbeatTracker.Report::skewMillis)
            .toList();
    return ClockSkewDetector.rightMillis(skews, voters.size());
  }

  /// Transfers leadership of each group that this server leads and for which a better candidate
  /// exists.
  void step(List<GroupReplica> replicas, Set<String> unfit) {
    for (GroupReplica replica : replicas) {
      if (!replica.leading()) {
        continue;
      }
      Set<String> home = homes.servers(replica.group());
      boolean wrong = unfit.contains(self);
      long now = System.nanoTime();
      Optional<HandedOver> before = Optional.ofNullable(last.get(replica.group()));
      long rest = before.map(it -> now - it.nanos()).orElse(Long.MAX_VALUE);
      int times = rest > 2 * MAX_PAUSE.toNanos() ? 0 : before.map(HandedOver::times).orElse(0);
      if (rest < (wrong ? PAUSE : pauseBeforeHome(times)).toNanos()) {
        continue;
      }
      Optional<String> better = successor(self, replica.reachable(), unfit, home);
      if (better.isPresent()) {
        last.put(replica.group(), new HandedOver(now, times + 1));
        LOG.atLevel(wrong ? Level.WARN : Level.INFO)
            .addKeyValue("group", replica.group())
            .addKeyValue("to", better.get())
            .log(
                wrong
                    ? "transferring leadership: this server is leaving, or has a full or corrupt disk, clock skew or a failed network link"
                    : "transferring leadership to the preferred leader site");
        var _ = replica.succession().handOver(better.get());
      }
    }
  }

  /// Transfers leadership when no eligibility information is available. The target is random, so
  /// that two servers do not pass leadership back and forth forever.
  void giveUp(List<GroupReplica> replicas, String reason) {
    long now = System.nanoTime();
    for (GroupReplica replica : replicas) {
      List<String> others = replica.reachable().stream().filter(it -> !it.equals(self)).toList();
      HandedOver before = last.get(replica.group());
      if (!others.isEmpty() && (before == null || now - before.nanos() >= PAUSE.toNanos())) {
        last.put(replica.group(), new HandedOver(now, 1));
        String next = others.get(ThreadLocalRandom.current().nextInt(others.size()));
        LOG.atWarn()
            .addKeyValue("group", replica.group())
            .addKeyValue("to", next)
            .log("transferring leadership: {}", reason);
        var _ = replica.succession().handOver(next);
      }
    }
  }

  /// @param attempts number of recent transfers
  static Duration pauseBeforeHome(int times) {
    Duration doubled = PAUSE_BEFORE_HOME.multipliedBy(1L << Math.clamp(times - 1, 0, 10));
    return doubled.compareTo(MAX_PAUSE) < 0 ? doubled : MAX_PAUSE;
  }

  /// Returns the server that should replace `leader`, if any.
  ///
  /// @param preferred the servers at the preferred leader site; empty if there is no preference
  static Optional<String> successor(
      String leader, List<String> reachable, Set<String> unfit, Set<String> home) {
    List<String> fit = reachable.stream().filter(voter -> !unfit.contains(voter)).toList();
    Optional<String> atHome = fit.stream().filter(home::contains).findFirst();
    if (unfit.contains(leader)) {
      return atHome.or(() -> fit.stream().findFirst());
    }
    return home.contains(leader) ? Optional.empty() : atHome;
  }
}
