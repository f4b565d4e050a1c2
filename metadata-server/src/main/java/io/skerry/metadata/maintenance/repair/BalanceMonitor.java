package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.Groups;
import io.skerry.metadata.group.RootRows;
import io.skerry.metadata.membership.NodeLedger;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.placement.BalancePlanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the leader of group 0 does about nodes that are fuller than others, while there is nothing
/// to repair: it lets members of placement groups move, a few at a time.
public final class BalanceMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(BalanceMonitor.class);

  /// Between two plans, or a hundred times as long as the last one took.
  private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int PAUSE_TIMES = 100;

  private final Groups groups;
  private final NodeLedger ledger;
  private final BalancePlanner.Rule rule;
  private final GroupSizes sizes;
  private long plannedAtNanos = System.nanoTime();
  private long pauseNanos;

  public BalanceMonitor(Groups groups, NodeLedger ledger, BalancePlanner.Rule rule) {
    this.groups = groups;
    this.ledger = ledger;
    this.rule = rule;
    this.sizes = new GroupSizes(groups);
  }

  /// The next moves; none while nodes are even, and while there is something to repair.
  List<PlacementGroup> plan(RootRows rows) {
    List<Node> nodes = rows.nodes().stream().map(this::asHeard).toList();
    if (!BalancePlanner.due(nodes, rows.placementGroups(), rule)
        || !BalancePlanner.whole(nodes, rows.placementGroups(), ledger::out)) {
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
    BalancePlanner.Sight sight =
        new BalancePlanner.Sight(
            ledger::out, group -> bytes.get().getOrDefault(group, 0L), this::owing);
    List<PlacementGroup> moves = BalancePlanner.plan(nodes, rows.placementGroups(), rule, sight);
    plannedAtNanos = System.nanoTime();
    pauseNanos = Math.max(PAUSE_NANOS, PAUSE_TIMES * (plannedAtNanos - beganNanos));
    moves.forEach(group -> log(rows, group));
    return moves;
  }

  /// Rows say only roughly how full a node is; heartbeats do so exactly.
  private Node asHeard(Node node) {
    return node.withState(node.up(), node.address(), ledger.space(node.id()).orElse(node.space()));
  }

  private List<Integer> owing(PlacementGroup group) {
    return RepairFacts.of(
        groups.data(),
        facts ->
            group.full().stream().filter(node -> facts.owed(node, group.id(), 1) > 0).toList());
  }

  private static void log(RootRows rows, PlacementGroup group) {
    LOG.atInfo()
        .addKeyValue("pg", group.id())
        .addKeyValue("from", names(rows, group, State.MOVING))
        .addKeyValue("to", names(rows, group, State.FILLING))
        .log("a placement group moves to an emptier node, or to another site or rack");
  }

  private static List<String> names(RootRows rows, PlacementGroup group, State state) {
    return group.in(state).stream()
        .flatMap(node -> rows.node(node).stream())
        .map(Node::name)
        .toList();
  }
}
