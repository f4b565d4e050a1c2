package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/// Plans placement group moves that even out node utilization. {@link RepairPlanner} completes the
/// moves started here.
///
/// Two nodes are imbalanced if the utilization implied by their placement groups differs by more
/// than a threshold and their reported disk usage confirms it. Requiring both avoids counting space
/// that has yet to be freed. The group whose size best closes the gap is moved. A move overshoots
/// by at most a third of the difference, so rebalancing converges. Nearly full nodes have priority
/// and a lower threshold.
///
/// Moves that improve failure-domain spread ({@link SpreadPlanner}) are planned first unless a node
/// is nearly full, and must not create an imbalance.
///
/// Repair takes precedence: no move starts while any group is degraded.
public final class RebalancePlanner {
  /// Maximum number of concurrent moves to or from one node.
  static final int MAX_MOVES_PER_NODE = 2;

  /// Spread moves may take a node up to this multiple of its target group count.
  private static final long MAX_TARGET_MULTIPLE = 2;

  /// A move must gain at least the threshold divided by this value.
  private static final double MIN_GAIN_DIVISOR = 100;

  /// Number of fullest and emptiest nodes considered. It is split evenly across racks, so that a
  /// rack with no possible moves cannot hide the others.
  private static final int CANDIDATES = 512;

  private static final int MIN_CANDIDATES_PER_RACK = 2;

  private final Rule rule;
  private final Inputs inputs;
  private final GroupShare share;
  private final Stripes stripes;
  private final SortedMap<Integer, List<PlacementGroup>> groupsOf = new TreeMap<>();
  private final SortedMap<Integer, NodeUtilization> utilizations = new TreeMap<>();
  private final Set<Integer> busy = new TreeSet<>();

  /// Groups that this plan moves.
  private final SortedMap<Integer, PlacementGroup> moved = new TreeMap<>();

  private final double average;
  private int movesLeft;

  /// Rebalancing settings.
  ///
  /// @param threshold tolerated utilization difference, in percentage points
  /// @param maxMoves maximum number of concurrent moves; 0 disables rebalancing
  /// @param groupsPerNode target number of placement groups per node
  public record Rule(int threshold, int maxMoves, int groupsPerNode) {}

  /// Leader state that is not part of the cluster map.
  ///
  /// @param out whether a node has exceeded the node-out timeout
  /// @param bytes approximate size of a placement group on each member
  /// @param incompleteMembers the full members of a group that have missing replicas
  public record Inputs(
      IntPredicate out,
      IntToLongFunction bytes,
      Function<PlacementGroup, List<Integer>> incompleteMembers) {}

  private RebalancePlanner(
      List<Node> nodes, List<PlacementGroup> groups, Rule rule, Inputs inputs) {
    this.rule = rule;
    this.inputs = inputs;
    this.share = GroupShare.of(nodes, rule.groupsPerNode());
    this.stripes = new Stripes(groups);
    for (PlacementGroup group : groups) {
      group.writers().forEach(node -> groupsOf(node).add(group));
    }
    for (Node node : nodes) {
      if (NodeUtilization.isEligible(node)) {
        utilizations.put(node.id(), computeUtilization(node));
      }
    }
    countActiveMoves(groups);
    double capacity = utilizations.values().stream().mapToDouble(NodeUtilization::capacity).sum();
    double bytes = utilizations.values().stream().mapToDouble(NodeUtilization::bytes).sum();
    average = NodeUtilization.PERCENT * bytes / capacity;
  }

  /// Cheap precheck: returns whether reported disk usage differs enough to justify planning.
  public static boolean isImbalanced(List<Node> nodes, Rule rule) {
    if (rule.maxMoves() == 0) {
      return false;
    }
    double lowest = NodeUtilization.PERCENT;
    double highest = 0;
    for (Node node : nodes) {
      if (NodeUtilization.isEligible(node)) {
        lowest = Math.min(lowest, NodeUtilization.usedPercent(node));
        highest = Math.max(highest, NodeUtilization.usedPercent(node));
      }
    }
    return highest - lowest >= NodeUtilization.threshold(highest, rule.threshold()) / 2;
  }

  /// Cheap precheck for either an imbalance or poor failure-domain spread.
  public static boolean isDue(List<Node> nodes, List<PlacementGroup> groups, Rule rule) {
    return isImbalanced(nodes, rule)
        || (rule.maxMoves() > 0
            && groups.stream().anyMatch(new SpreadPlanner(nodes, groups)::isPoorlySpread));
  }

  /// Returns whether every group has all its members on live nodes, so that no repair is needed.
  public static boolean isHealthy(List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    Set<Integer> available = new TreeSet<>();
    for (Node node : nodes) {
      if (node.acceptsData() && node.up() && !out.test(node.id())) {
        available.add(node.id());
      }
    }
    return groups.stream().allMatch(group -> isHealthy(group, available));
  }

  private static boolean isHealthy(PlacementGroup group, Set<Integer> available) {
    int holding = group.fullNodes().size() + group.in(State.MOVING).size();
    return holding >= group.replicas()
        && group.in(State.LEAVING).isEmpty()
        && available.containsAll(group.holders());
  }

  /// Returns the new memberships for the next moves, each with a backfilling target and a moving
  /// source. Empty if the nodes are balanced or a repair is pending.
  public static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Rule rule, Inputs inputs) {
    if (!isDue(nodes, groups, rule) || !isHealthy(nodes, groups, inputs.out())) {
      return List.of();
    }
    RebalancePlanner planner = new RebalancePlanner(nodes, groups, rule, inputs);
    boolean imbalanced = isImbalanced(nodes, rule);
    boolean urgent =
        imbalanced
            && planner.utilizations.values().stream().anyMatch(NodeUtilization::isNearlyFull);
    if (urgent) {
      planner.evenOut();
    }
    planner.spreadOut(groups, new SpreadPlanner(nodes, groups));
    if (imbalanced && !urgent) {
      planner.evenOut();
    }
    return List.copyOf(planner.moved.values());
  }

  private List<PlacementGroup> groupsOf(int node) {
    return groupsOf.computeIfAbsent(node, id -> new ArrayList<>());
  }

  private NodeUtilization computeUtilization(Node node) {
    long bytes = 0;
    long incomingBytes = 0;
    for (PlacementGroup group : groupsOf(node.id())) {
      bytes += bytes(group);
      incomingBytes += group.fullNodes().contains(node.id()) ? 0 : bytes(group);
    }
    return new NodeUtilization(node, bytes, incomingBytes);
  }

  private void countActiveMoves(List<PlacementGroup> groups) {
    SortedMap<Integer, Integer> moves = new TreeMap<>();
    movesLeft = rule.maxMoves();
    for (PlacementGroup group : groups) {
      movesLeft -= group.isRebalancing() ? 1 : 0;
      for (Member member : group.members()) {
        boolean inTransit = member.state() == State.MOVING || member.state() == State.BACKFILLING;
        if (inTransit && moves.merge(member.node(), 1, Integer::sum) == MAX_MOVES_PER_NODE) {
          busy.add(member.node());
        }
      }
    }
  }

  private void spreadOut(List<PlacementGroup> groups, SpreadPlanner spread) {
    List<NodeUtilization> targets = emptiestFirst();
    for (PlacementGroup group : spread.poorlySpreadGroups(groups)) {
      if (movesLeft > 0
          && !moved.containsKey(group.id())
          && group.members().size() == group.replicas()
          && !stripes.isSiblingMoving(group)) {
        spreadOut(group, targets, spread);
      }
    }
  }

  private void spreadOut(
      PlacementGroup group, List<NodeUtilization> targets, SpreadPlanner spread) {
    List<Node> members = spread.redundancySet(group);
    Optional<NodeUtilization> target =
        targets.stream()
            .filter(utilization ->
                group.member(utilization.id()).isEmpty() && !members.contains(utilization.node()))
            .filter(utilization -> canAccept(utilization, group))
            .filter(utilization -> !spread.replaceable(group, utilization.node()).isEmpty())
            .min(
                Comparator.comparing(
                    NodeUtilization::node,
                    Spread.order(members).thenComparing(node -> busy.contains(node.id()))))
            .filter(utilization -> !busy.contains(utilization.id()));
    if (target.isPresent() && inputs.incompleteMembers().apply(group).isEmpty()) {
      spread.replaceable(group, target.get().node()).stream()
          .filter(node -> !busy.contains(node.id()))
          .max(
              Spread.order(members)
                  .thenComparingDouble(node -> utilizationOf(node.id()).assignedPercent()))
          .ifPresent(source -> startMove(group, source.id(), target.get().id()));
    }
  }

  /// Prevents overloading a small site, now or once its groups have grown.
  private boolean canAccept(NodeUtilization target, PlacementGroup group) {
    long bytes = bytes(group);
    long sameKindCount = groupsOf(target.id()).stream().filter(it -> isSameKind(it, group)).count();
    return target.hasSpaceFor(bytes)
        && target.assignedPercent() + target.toPercent(bytes) <= average + rule.threshold()
        && sameKindCount < MAX_TARGET_MULTIPLE * share.target(target.node());
  }

  private NodeUtilization utilizationOf(int node) {
    return Optional.ofNullable(utilizations.get(node)).orElseThrow();
  }

  private void startMove(PlacementGroup group, int source, int target) {
    busy.add(source);
    busy.add(target);
    movesLeft--;
    moved.put(group.id(), SpreadPlanner.withMove(group, source, target));
    stripes.join(group, target);
  }

  private List<NodeUtilization> emptiestFirst() {
    return candidates(
        Comparator.comparingDouble(NodeUtilization::assignedPercent)
            .thenComparingInt(NodeUtilization::id));
  }

  private void evenOut() {
    List<NodeUtilization> targets = emptiestFirst();
    List<NodeUtilization> sources =
        candidates(
            Comparator.comparing(NodeUtilization::isNearlyFull)
                .thenComparingDouble(NodeUtilization::assignedPercent)
                .reversed()
                .thenComparingInt(NodeUtilization::id));
    for (NodeUtilization source : sources) {
      if (movesLeft <= 0) {
        break;
      }
      if (!busy.contains(source.id())) {
        move(source, targets);
      }
    }
  }

  /// Returns the first idle nodes of each rack, in the given order.
  private List<NodeUtilization> candidates(Comparator<NodeUtilization> order) {
    long racks =
        utilizations.values().stream()
            .map(utilization -> rack(utilization.node()))
            .distinct()
            .count();
    // With thousands of concurrent moves, as in a simulation, fewer and larger plans are cheaper.
    long all = Math.max(CANDIDATES, rule.maxMoves() / 4);
    long perRack = Math.max(MIN_CANDIDATES_PER_RACK, all / Math.max(1, racks));
    SortedMap<String, Integer> seen = new TreeMap<>();
    return utilizations.values().stream()
        .filter(utilization -> !busy.contains(utilization.id()))
        .sorted(order)
        .filter(utilization -> seen.merge(rack(utilization.node()), 1, Integer::sum) <= perRack)
        .toList();
  }

  private static String rack(Node node) {
    return node.location().site() + '/' + node.location().rack();
  }

  /// Plans one move from the source to the emptiest node that can accept one of its groups.
  private void move(NodeUtilization source, List<NodeUtilization> targets) {
    List<PlacementGroup> movable =
        groupsOf(source.id()).stream().filter(group -> isMovable(group, source)).toList();
    for (NodeUtilization target : targets) {
      if (movable.isEmpty()
          || source.assignedPercent() - target.assignedPercent() < threshold(source)) {
        return;
      }
      Optional<PlacementGroup> best =
          busy.contains(target.id()) ? Optional.empty() : best(movable, source, target);
      if (best.isPresent()) {
        startMove(best.get(), source.id(), target.id());
        return;
      }
    }
  }

  private double threshold(NodeUtilization source) {
    return NodeUtilization.threshold(source.usedPercent(), rule.threshold());
  }

  private String site(int node) {
    return Optional.ofNullable(utilizations.get(node))
        .map(it -> it.node().location().site())
        .orElse("");
  }

  /// Returns whether the group is healthy and the source would keep its minimum number of groups.
  private boolean isMovable(PlacementGroup group, NodeUtilization source) {
    return group.fullNodes().size() == group.replicas()
        && group.satisfiesSiteConstraint(this::site)
        && !moved.containsKey(group.id())
        && group.fullNodes().contains(source.id())
        && groupsOf(source.id()).stream().filter(it -> isSameKind(it, group)).count()
            > share.minimum(source.node());
  }

  private boolean isSameKind(PlacementGroup one, PlacementGroup other) {
    return stripes.kind(one) == stripes.kind(other)
        && one.sites().equals(other.sites())
        && one.stripeConstraint().equals(other.stripeConstraint());
  }

  private Optional<PlacementGroup> best(
      List<PlacementGroup> movable, NodeUtilization source, NodeUtilization target) {
    double idealBytes = idealMoveBytes(source, target);
    return movable.stream()
        .filter(group -> improvesBalance(bytes(group), source, target))
        .filter(
            group -> group.member(target.id()).isEmpty() && preservesSpread(group, source, target))
        .sorted(
            Comparator.<PlacementGroup>comparingDouble(group -> Math.abs(bytes(group) - idealBytes))
                .thenComparingInt(PlacementGroup::id))
        .filter(group -> hasCompleteSources(group, source))
        .findFirst();
  }

  /// A source must fetch its missing replicas before it moves, because a moving member no longer
  /// fetches them. A source without free space is exempt: its replacement fetches them from the
  /// other members.
  private boolean hasCompleteSources(PlacementGroup group, NodeUtilization source) {
    List<Integer> incompleteMembers = inputs.incompleteMembers().apply(group);
    return incompleteMembers.isEmpty()
        || (!source.hasSpaceFor(0)
            && group.replicas() > 1
            && incompleteMembers.equals(List.of(source.id())));
  }

  private boolean improvesBalance(long bytes, NodeUtilization source, NodeUtilization target) {
    double gain = source.toPercent(bytes) + target.toPercent(bytes);
    return gain >= threshold(source) / MIN_GAIN_DIVISOR
        && gain <= (source.assignedPercent() - target.assignedPercent()) * 4 / 3
        && source.usedPercent() - target.usedPercent() >= threshold(source) / 2
        && target.hasSpaceFor(bytes);
  }

  private boolean preservesSpread(
      PlacementGroup group, NodeUtilization source, NodeUtilization target) {
    SortedSet<Integer> others = stripes.siblingNodes(group);
    boolean sameSite = source.node().location().site().equals(target.node().location().site());
    if (others.contains(target.id()) || !(sameSite || group.sites().isUnconstrained())) {
      return false;
    }
    if (source.node().location().equals(target.node().location())) {
      return true;
    }
    List<Node> before =
        Stream.concat(group.fullNodes().stream(), others.stream())
            .flatMap(id -> Optional.ofNullable(utilizations.get(id)).stream())
            .map(NodeUtilization::node)
            .toList();
    List<Node> after = new ArrayList<>(before);
    after.remove(source.node());
    after.add(target.node());
    return !stripes.isSiblingMoving(group) && Spread.isPreserved(before, after);
  }

  /// Returns the bytes to move so that one of the two nodes reaches the average. If both are on the
  /// same side of the average, returns the bytes that equalize them.
  private double idealMoveBytes(NodeUtilization source, NodeUtilization target) {
    double over =
        (source.assignedPercent() - average) * source.capacity() / NodeUtilization.PERCENT;
    double under =
        (average - target.assignedPercent()) * target.capacity() / NodeUtilization.PERCENT;
    double even =
        (source.assignedPercent() - target.assignedPercent())
            / (source.toPercent(1) + target.toPercent(1));
    return over > 0 && under > 0 ? Math.min(over, under) : even;
  }

  private long bytes(PlacementGroup group) {
    return inputs.bytes().applyAsLong(group.id());
  }
}
