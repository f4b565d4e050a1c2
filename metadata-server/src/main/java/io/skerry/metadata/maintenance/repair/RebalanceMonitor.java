package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.RebalancePlanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Plans a few placement group moves at a time to even out node utilization. Runs on the root group
/// leader while no repair is pending.
public final class RebalanceMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(RebalanceMonitor.class);

  /// Minimum delay between plans. The delay is also at least 100 times the duration of the last
  /// plan.
  private static final long MIN_DELAY_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int DELAY_FACTOR = 100;

  private final LocalGroups groups;
  private final HeartbeatTracker heartbeats;
  private final RebalancePlanner.Rule rule;
  private long plannedAtNanos = System.nanoTime();
  private long delayNanos;

  public RebalanceMonitor(
      LocalGroups groups, HeartbeatTracker heartbeats, RebalancePlanner.Rule rule) {
    this.groups = groups;
    this.heartbeats = heartbeats;
    this.rule = rule;
  }

  /// Returns the next moves; empty if the nodes are balanced or a repair is pending.
  List<PlacementGroup> plan(RootGroupSnapshot snapshot) {
    List<Node> nodes = snapshot.topology().nodes().stream().map(this::withReportedSpace).toList();
    if (!RebalancePlanner.isDue(nodes, snapshot.topology().placementGroups(), rule)
        || !RebalancePlanner.isHealthy(
            nodes, snapshot.topology().placementGroups(), heartbeats::isOut)) {
      return List.of();
    }
    if (System.nanoTime() - plannedAtNanos < delayNanos) {
      return List.of();
    }
    Map<Integer, Long> bytes = RepairState.of(groups.data(), RepairState::sizes);
    long startNanos = System.nanoTime();
    RebalancePlanner.Inputs inputs =
        new RebalancePlanner.Inputs(
            heartbeats::isOut,
            group -> bytes.getOrDefault(group, 0L),
            this::membersWithMissingReplicas);
    List<PlacementGroup> moves =
        RebalancePlanner.plan(nodes, snapshot.topology().placementGroups(), rule, inputs);
    plannedAtNanos = System.nanoTime();
    delayNanos = Math.max(MIN_DELAY_NANOS, DELAY_FACTOR * (plannedAtNanos - startNanos));
    moves.forEach(group -> log(snapshot, group));
    return moves;
  }

  /// Substitutes the exact usage from the last heartbeat for the approximate usage in the node's
  /// row.
  private Node withReportedSpace(Node node) {
    return node.withState(
        node.up(), node.address(), heartbeats.space(node.id()).orElse(node.space()));
  }

  private List<Integer> membersWithMissingReplicas(PlacementGroup group) {
    return RepairState.of(
        groups.data(),
        repairState ->
            group.fullNodes().stream()
                .filter(node -> repairState.countMissing(node, group.id()) > 0)
                .toList());
  }

  private static void log(RootGroupSnapshot snapshot, PlacementGroup group) {
    LOG.atInfo()
        .addKeyValue("pg", group.id())
        .addKeyValue("from", names(snapshot, group, State.MOVING))
        .addKeyValue("to", names(snapshot, group, State.BACKFILLING))
        .log("rebalancing placement group");
  }

  private static List<String> names(RootGroupSnapshot snapshot, PlacementGroup group, State state) {
    return group.in(state).stream()
        .flatMap(node -> snapshot.topology().node(node).stream())
        .map(Node::name)
        .toList();
  }
}
