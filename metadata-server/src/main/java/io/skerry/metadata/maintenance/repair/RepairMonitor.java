package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.replication.ChangePlacementGroups;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.placement.RepairPlanner;
import io.skerry.metadata.placement.SpreadPlanner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes placement group membership, a few groups at a time, to replace nodes that are out or
/// draining. Rebalances when there is nothing to repair. Runs on the root group leader.
public final class RepairMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(RepairMonitor.class);

  /// Minimum time that a write started before a membership change has to commit.
  private static final Duration MIN_SETTLE = Duration.ofSeconds(60);

  /// Maximum time for which a writer can block a leaving member.
  private static final Duration MAX_AWAITED = Duration.ofDays(1);

  /// How long a node counts as recently returned after an outage.
  private static final Duration BACK = Duration.ofMinutes(10);

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final HeartbeatTracker ledger;
  private final RebalanceMonitor balance;
  private final Map<Integer, Seen> seen = new HashMap<>();

  /// When each node was last observed down.
  private final Map<Integer, Long> downAtNanos = new HashMap<>();

  /// A placement group's epoch and the time at which this leader first observed it.
  private record Seen(int epoch, long atNanos) {}

  public RepairMonitor(
      LocalGroups groups,
      RootGroupCache directory,
      HeartbeatTracker ledger,
      RebalanceMonitor balance) {
    this.groups = groups;
    this.directory = directory;
    this.ledger = ledger;
    this.balance = balance;
  }

  /// Proposes the next membership changes, if any.
  public void repair() throws InterruptedException, ExecutionException, TimeoutException {
    if (!groups.root().leading() || ledger.term() != groups.root().term()) {
      seen.clear();
      downAtNanos.clear();
      return;
    }
    RootGroupSnapshot rows = directory.current();
    note(rows.placementGroups());
    noteDown(rows.nodes());
    List<PlacementGroup> repairs =
        directory.paused(Job.REPAIR)
                || RepairPlanner.atRest(rows.nodes(), rows.placementGroups(), ledger::out)
            ? List.of()
            : repairs(rows);
    List<PlacementGroup> changed = repairs.isEmpty() ? moves(rows) : repairs;
    if (!changed.isEmpty()) {
      int done =
          ServiceCommands.submit(groups.root(), new ChangePlacementGroups(changed)).ids().size();
      LOG.atInfo()
          .addKeyValue("changed", done)
          .addKeyValue("first", changed.get(0))
          .log("placement groups changed");
    }
  }

  private List<PlacementGroup> moves(RootGroupSnapshot rows) {
    // Moves are copied by the repair job, so they would stall while it is paused.
    boolean paused = directory.paused(Job.BALANCE) || directory.paused(Job.REPAIR);
    return paused ? List.of() : balance.plan(rows);
  }

  private List<PlacementGroup> repairs(RootGroupSnapshot rows) {
    List<PlacementGroup> returned =
        RepairState.of(groups.data(), facts -> ReturnedNodes.plan(rows, facts.groups()));
    if (!returned.isEmpty()) {
      return returned;
    }
    List<PlacementGroup> spread =
        SpreadPlanner.takeBack(rows.nodes(), rows.placementGroups(), downAtNanos::containsKey);
    if (!spread.isEmpty()) {
      return spread;
    }
    return RepairState.of(
        groups.data(),
        facts -> RepairPlanner.plan(rows.nodes(), rows.placementGroups(), sight(facts)));
  }

  private RepairPlanner.Sight sight(RepairState facts) {
    AwaitedWriters writers = new AwaitedWriters(facts);
    return new RepairPlanner.Sight(
        ledger::out,
        facts::finished,
        group -> settled(group, facts),
        group -> awaited(group, unchangedFor(group), writers));
  }

  /// Returns whether the group's leaving members must still wait for writers.
  public static boolean awaited(PlacementGroup group, Duration unchanged, AwaitedWriters writers) {
    return unchanged.compareTo(MAX_AWAITED) < 0 && writers.need(group);
  }

  private void noteDown(List<Node> nodes) {
    long now = System.nanoTime();
    downAtNanos.values().removeIf(at -> now - at > BACK.toNanos());
    nodes.stream().filter(node -> !node.up()).forEach(node -> downAtNanos.put(node.id(), now));
  }

  private void note(List<PlacementGroup> now) {
    for (PlacementGroup group : now) {
      Seen known = seen.get(group.id());
      if (known == null || known.epoch() != group.epoch()) {
        seen.put(group.id(), new Seen(group.epoch(), System.nanoTime()));
      }
    }
  }

  /// Returns whether writes from before the last membership change are finished: no allocation from
  /// an earlier epoch remains, or the node-out timeout has elapsed.
  private boolean settled(PlacementGroup group, RepairState facts) {
    Duration same = unchangedFor(group);
    Duration out = ledger.nodeOut();
    Duration settle = out.compareTo(MIN_SETTLE) < 0 ? out : MIN_SETTLE;
    return same.compareTo(settle) >= 0 && (same.compareTo(out) >= 0 || !facts.writtenBefore(group));
  }

  private Duration unchangedFor(PlacementGroup group) {
    Seen known = seen.get(group.id());
    return known == null || known.epoch() != group.epoch()
        ? Duration.ZERO
        : Duration.ofNanos(System.nanoTime() - known.atNanos());
  }
}
