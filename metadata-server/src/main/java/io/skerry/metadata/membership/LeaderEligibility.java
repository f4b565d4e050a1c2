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

/// Takes leadership away from a server that leaves, whose disk is full, whose clock is off or whose
/// line to another one is broken, as long as there is a better one, and from one that does not
/// stand at the home site of the group.
public final class LeaderEligibility {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderEligibility.class);

  /// The new leader must have had time to show what it can.
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /// The same if nothing is wrong with this one, doubled each time: changes stand still for an
  /// election's time when the other one has not caught up.
  private static final Duration PAUSE_BEFORE_HOME = Duration.ofSeconds(20);

  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final String self;
  private final PreferredLeaderSites homes;
  private final Map<Integer, HandedOver> last = new HashMap<>();

  /// @param times without a longer rest between them
  private record HandedOver(long nanos, int times) {}

  /// @param self address of this server
  public LeaderEligibility(String self, PreferredLeaderSites homes) {
    this.self = self;
    this.homes = homes;
  }

  /// Addresses of the servers that should not lead, as the leader of group 0 knows them.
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

  /// The same whatever their lines are.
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

  /// Hands over what this server leads, if it should not and another one may.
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
                    ? "leadership handed over: this server leaves, its disk is full or damaged,"
                        + " its clock is off, or a line of its is broken"
                    : "leadership handed over: the group is at home elsewhere");
        var _ = replica.succession().handOver(better.get());
      }
    }
  }

  /// Hands over what this server leads when nobody can tell it who is better off: by chance, so
  /// that two do not take turns for ever.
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
            .log("leadership handed over: {}", reason);
        var _ = replica.succession().handOver(next);
      }
    }
  }

  /// @param times that it was handed over lately
  static Duration pauseBeforeHome(int times) {
    Duration doubled = PAUSE_BEFORE_HOME.multipliedBy(1L << Math.clamp(times - 1, 0, 10));
    return doubled.compareTo(MAX_PAUSE) < 0 ? doubled : MAX_PAUSE;
  }

  /// Who should lead instead of a server.
  ///
  /// @param home where the group should be led; empty for anywhere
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
