package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.placement.RebalancePlanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Plans a few placement group moves at a time to even out node utilization. Runs on the root group
/// leader while no repair is pending.
public final class RebalanceMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(RebalanceMonitor.class);

  /// Minimum delay between plans. The delay is also at least 100 times the duration of the last
  /// plan.
  private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int PAUSE_TIMES = 100;

  private final LocalGroups groups;
  private final HeartbeatTracker ledger;
  private final RebalancePlanner.Rule rule;
  private final PlacementGroupSizes sizes;
  private long plannedAtNanos = System.nanoTime();
  private long pauseNanos;

  public RebalanceMonitor(LocalGroups groups, HeartbeatTracker ledger, RebalancePlanner.Rule rule) {
    this.groups = groups;
    this.ledger = ledger;
    this.rule = rule;
    this.sizes = new PlacementGroupSizes(groups);
  }

  /// Returns the next moves; empty if the nodes are balanced or a repair is pending.
  List<PlacementGroup> plan(RootGroupSnapshot rows) {
    List<Node> nodes = rows.nodes().stream().map(this::asHeard).toList();
    if (!RebalancePlanner.due(nodes, rows.placementGroups(), rule)
        || !RebalancePlanner.whole(nodes, rows.placementGroups(), ledger::out)) {
      sizes.forget();
      return List.of();
    }
    if (System.nanoTime() - plannedAtNanos < pauseNanos) {
      return List.of();
    }
    Optional<Map<Integer, Long>> bytes = sizes.step();
    if (bytes.isEmpty()) {
      return List.of();
    }
    long beganNanos = System.nanoTime();
    RebalancePlanner.Sight sight =
        new RebalancePlanner.Sight(
            ledger::out, group -> bytes.get().getOrDefault(group, 0L), this::owing);
    List<PlacementGroup> moves = RebalancePlanner.plan(nodes, rows.placementGroups(), rule, sight);
    plannedAtNanos = System.nanoTime();
    pauseNanos = Math.max(PAUSE_NANOS, PAUSE_TIMES * (plannedAtNanos - beganNanos));
    moves.forEach(group -> log(rows, group));
    return moves;
  }

  /// Substitutes the exact usage from the last heartbeat for the approximate usage in the node's
  /// row.
  private Node asHeard(Node node) {
    return node.withState(node.up(), node.address(), ledger.space(node.id()).orElse(node.space()));
  }

  private List<Integer> owing(PlacementGroup group) {
    return RepairState.of(
        groups.data(),
        facts ->
            group.full().stream().filter(node -> facts.owed(node, group.id(), 1) > 0).toList());
  }

  private static void log(RootGroupSnapshot rows, PlacementGroup group) {
    LOG.atInfo()
        .addKeyValue("pg", group.id())
        .addKeyValue("from", names(rows, group, State.MOVING))
        .addKeyValue("to", names(rows, group, State.FILLING))
        .log("rebalancing placement group");
  }

  private static List<String> names(RootGroupSnapshot rows, PlacementGroup group, State state) {
    return group.in(state).stream()
        .flatMap(node -> rows.node(node).stream())
        .map(Node::name)
        .toList();
  }
}
