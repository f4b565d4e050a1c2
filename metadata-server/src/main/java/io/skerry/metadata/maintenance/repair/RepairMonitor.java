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

/// What the leader of group 0 does about nodes that are lost or drained, and, when there is nothing
/// of that, about nodes that are fuller than others: it changes the members of their placement
/// groups, some at a time.
public final class RepairMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(RepairMonitor.class);

  /// A writer that began before a member left has this long to commit, at least.
  private static final Duration MIN_SETTLE = Duration.ofSeconds(60);

  /// And at most, if it says that it needs the member: nobody keeps a node for ever.
  private static final Duration MAX_AWAITED = Duration.ofDays(1);

  /// For so long a node that was away counts as just back.
  private static final Duration BACK = Duration.ofMinutes(10);

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final HeartbeatTracker ledger;
  private final RebalanceMonitor balance;
  private final Map<Integer, Seen> seen = new HashMap<>();

  /// When nodes were last seen to be down.
  private final Map<Integer, Long> downAtNanos = new HashMap<>();

  /// The epoch of a group and when this leader saw it first.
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

  /// Proposes the next changes, if there are any.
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
    // What moves is copied as what is missing: it would only begin.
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

  /// Whether the members that leave a group still wait for writers.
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

  /// Whether writers of the time before the last change are through: nobody has a chunk left from
  /// then, or they had as long as a lost node has.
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
