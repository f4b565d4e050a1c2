package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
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
  private static final long MAX_SHARES = 2;

  /// A move must gain at least the threshold divided by this value.
  private static final double GAIN_PARTS = 100;

  /// Number of fullest and emptiest nodes considered. It is split evenly across racks, so that a
  /// rack with no possible moves cannot hide the others.
  private static final int LOOKED_AT = 512;

  private static final int LOOKED_AT_PER_RACK = 2;

  private final Rule rule;
  private final Sight sight;
  private final GroupShare share;
  private final Stripes stripes;
  private final SortedMap<Integer, List<PlacementGroup>> groupsOf = new TreeMap<>();
  private final SortedMap<Integer, NodeUtilization> fills = new TreeMap<>();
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
  public record Rule(int band, int maxMoves, int groupsPerNode) {}

  /// Leader state that is not part of the cluster map.
  ///
  /// @param out whether a node has exceeded the node-out timeout
  /// @param bytes approximate size of a placement group on each member
  /// @param incompleteMembers the full members of a group that have missing replicas
  public record Sight(
      IntPredicate out, IntToLongFunction bytes, Function<PlacementGroup, List<Integer>> owing) {}

  private RebalancePlanner(List<Node> nodes, List<PlacementGroup> groups, Rule rule, Sight sight) {
    this.rule = rule;
    this.sight = sight;
    this.share = GroupShare.of(nodes, rule.groupsPerNode());
    this.stripes = new Stripes(groups);
    for (PlacementGroup group : groups) {
      group.writers().forEach(node -> groupsOf(node).add(group));
    }
    for (Node node : nodes) {
      if (NodeUtilization.known(node)) {
        fills.put(node.id(), fill(node));
      }
    }
    noteMoves(groups);
    double capacity = fills.values().stream().mapToDouble(NodeUtilization::capacity).sum();
    double bytes = fills.values().stream().mapToDouble(NodeUtilization::bytes).sum();
    average = NodeUtilization.POINTS * bytes / capacity;
  }

  /// Cheap precheck: returns whether reported disk usage differs enough to justify planning.
  public static boolean uneven(List<Node> nodes, Rule rule) {
    if (rule.maxMoves() == 0) {
      return false;
    }
    double lowest = NodeUtilization.POINTS;
    double highest = 0;
    for (Node node : nodes) {
      if (NodeUtilization.known(node)) {
        lowest = Math.min(lowest, NodeUtilization.used(node));
        highest = Math.max(highest, NodeUtilization.used(node));
      }
    }
    return highest - lowest >= NodeUtilization.band(highest, rule.band()) / 2;
  }

  /// Cheap precheck for either an imbalance or poor failure-domain spread.
  public static boolean due(List<Node> nodes, List<PlacementGroup> groups, Rule rule) {
    return uneven(nodes, rule)
        || (rule.maxMoves() > 0
            && groups.stream().anyMatch(new SpreadPlanner(nodes, groups)::crowded));
  }

  /// Returns whether every group has all its members on live nodes, so that no repair is needed.
  public static boolean whole(List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    Set<Integer> sound = new TreeSet<>();
    for (Node node : nodes) {
      if (node.takesData() && node.up() && !out.test(node.id())) {
        sound.add(node.id());
      }
    }
    return groups.stream().allMatch(group -> whole(group, sound));
  }

  private static boolean whole(PlacementGroup group, Set<Integer> sound) {
    int holding = group.full().size() + group.in(State.MOVING).size();
    return holding >= group.replicas()
        && group.in(State.LEAVING).isEmpty()
        && sound.containsAll(group.holders());
  }

  /// Returns the new memberships for the next moves, each with a backfilling target and a moving
  /// source. Empty if the nodes are balanced or a repair is pending.
  public static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Rule rule, Sight sight) {
    if (!due(nodes, groups, rule) || !whole(nodes, groups, sight.out())) {
      return List.of();
    }
    RebalancePlanner planner = new RebalancePlanner(nodes, groups, rule, sight);
    boolean uneven = uneven(nodes, rule);
    boolean urgent =
        uneven && planner.fills.values().stream().anyMatch(NodeUtilization::nearlyFull);
    if (urgent) {
      planner.evenOut();
    }
    planner.spreadOut(groups, new SpreadPlanner(nodes, groups));
    if (uneven && !urgent) {
      planner.evenOut();
    }
    return List.copyOf(planner.moved.values());
  }

  private List<PlacementGroup> groupsOf(int node) {
    return groupsOf.computeIfAbsent(node, id -> new ArrayList<>());
  }

  private NodeUtilization fill(Node node) {
    long bytes = 0;
    long arriving = 0;
    for (PlacementGroup group : groupsOf(node.id())) {
      bytes += bytes(group);
      arriving += group.full().contains(node.id()) ? 0 : bytes(group);
    }
    return new NodeUtilization(node, bytes, arriving);
  }

  private void noteMoves(List<PlacementGroup> groups) {
    SortedMap<Integer, Integer> moves = new TreeMap<>();
    movesLeft = rule.maxMoves();
    for (PlacementGroup group : groups) {
      movesLeft -= group.moving() ? 1 : 0;
      for (Member member : group.members()) {
        boolean comesOrGoes = member.state() == State.MOVING || member.state() == State.FILLING;
        if (comesOrGoes && moves.merge(member.node(), 1, Integer::sum) == MAX_MOVES_PER_NODE) {
          busy.add(member.node());
        }
      }
    }
  }

  private void spreadOut(List<PlacementGroup> groups, SpreadPlanner spread) {
    List<NodeUtilization> targets = emptiestFirst();
    for (PlacementGroup group : spread.crowdedOf(groups)) {
      if (movesLeft > 0
          && !moved.containsKey(group.id())
          && group.members().size() == group.replicas()
          && !stripes.othersMove(group)) {
        spreadOut(group, targets, spread);
      }
    }
  }

  private void spreadOut(
      PlacementGroup group, List<NodeUtilization> targets, SpreadPlanner spread) {
    List<Node> members = spread.together(group);
    Optional<NodeUtilization> target =
        targets.stream()
            .filter(fill -> group.member(fill.id()).isEmpty() && !members.contains(fill.node()))
            .filter(fill -> mayTake(fill, group))
            .filter(fill -> !spread.replaceable(group, fill.node()).isEmpty())
            .min(
                Comparator.comparing(
                    NodeUtilization::node,
                    Spread.order(members).thenComparing(node -> busy.contains(node.id()))))
            .filter(fill -> !busy.contains(fill.id()));
    if (target.isPresent() && sight.owing().apply(group).isEmpty()) {
      spread.replaceable(group, target.get().node()).stream()
          .filter(node -> !busy.contains(node.id()))
          .max(Spread.order(members).thenComparingDouble(node -> fillOf(node.id()).share()))
          .ifPresent(source -> begin(group, source.id(), target.get().id()));
    }
  }

  /// Prevents overloading a small site, now or once its groups have grown.
  private boolean mayTake(NodeUtilization target, PlacementGroup group) {
    long bytes = bytes(group);
    long like = groupsOf(target.id()).stream().filter(it -> alike(it, group)).count();
    return target.hasRoomFor(bytes)
        && target.share() + target.points(bytes) <= average + rule.band()
        && like < MAX_SHARES * share.wanted(target.node());
  }

  private NodeUtilization fillOf(int node) {
    return Optional.ofNullable(fills.get(node)).orElseThrow();
  }

  private void begin(PlacementGroup group, int source, int target) {
    busy.add(source);
    busy.add(target);
    movesLeft--;
    moved.put(group.id(), SpreadPlanner.moved(group, source, target));
    stripes.join(group, target);
  }

  private List<NodeUtilization> emptiestFirst() {
    return first(
        Comparator.comparingDouble(NodeUtilization::share).thenComparingInt(NodeUtilization::id));
  }

  private void evenOut() {
    List<NodeUtilization> targets = emptiestFirst();
    List<NodeUtilization> sources =
        first(
            Comparator.comparing(NodeUtilization::nearlyFull)
                .thenComparingDouble(NodeUtilization::share)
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
  private List<NodeUtilization> first(Comparator<NodeUtilization> order) {
    long racks = fills.values().stream().map(fill -> rack(fill.node())).distinct().count();
    // With thousands of concurrent moves, as in a simulation, fewer and larger plans are cheaper.
    long all = Math.max(LOOKED_AT, rule.maxMoves() / 4);
    long each = Math.max(LOOKED_AT_PER_RACK, all / Math.max(1, racks));
    SortedMap<String, Integer> seen = new TreeMap<>();
    return fills.values().stream()
        .filter(fill -> !busy.contains(fill.id()))
        .sorted(order)
        .filter(fill -> seen.merge(rack(fill.node()), 1, Integer::sum) <= each)
        .toList();
  }

  private static String rack(Node node) {
    return node.place().site() + '/' + node.place().rack();
  }

  /// Plans one move from the source to the emptiest node that can accept one of its groups.
  private void move(NodeUtilization source, List<NodeUtilization> targets) {
    List<PlacementGroup> movable =
        groupsOf(source.id()).stream().filter(group -> movable(group, source)).toList();
    for (NodeUtilization target : targets) {
      if (movable.isEmpty() || source.share() - target.share() < band(source)) {
        return;
      }
      Optional<PlacementGroup> best =
          busy.contains(target.id()) ? Optional.empty() : best(movable, source, target);
      if (best.isPresent()) {
        begin(best.get(), source.id(), target.id());
        return;
      }
    }
  }

  private double band(NodeUtilization source) {
    return NodeUtilization.band(source.used(), rule.band());
  }

  private String site(int node) {
    return Optional.ofNullable(fills.get(node)).map(it -> it.node().place().site()).orElse("");
  }

  /// Returns whether the group is healthy and the source would keep its minimum number of groups.
  private boolean movable(PlacementGroup group, NodeUtilization source) {
    return group.full().size() == group.replicas()
        && group.inPlace(this::site)
        && !moved.containsKey(group.id())
        && group.full().contains(source.id())
        && groupsOf(source.id()).stream().filter(it -> alike(it, group)).count()
            > share.least(source.node());
  }

  private boolean alike(PlacementGroup one, PlacementGroup other) {
    return stripes.kind(one) == stripes.kind(other)
        && one.sites().equals(other.sites())
        && one.bound().equals(other.bound());
  }

  private Optional<PlacementGroup> best(
      List<PlacementGroup> movable, NodeUtilization source, NodeUtilization target) {
    double wanted = wanted(source, target);
    return movable.stream()
        .filter(group -> helps(bytes(group), source, target))
        .filter(group -> group.member(target.id()).isEmpty() && spread(group, source, target))
        .sorted(
            Comparator.<PlacementGroup>comparingDouble(group -> Math.abs(bytes(group) - wanted))
                .thenComparingInt(PlacementGroup::id))
        .filter(group -> othersHaveAll(group, source))
        .findFirst();
  }

  /// A source must fetch its missing replicas before it moves, because a moving member no longer
  /// fetches them. A source without free space is exempt: its replacement fetches them from the
  /// other members.
  private boolean othersHaveAll(PlacementGroup group, NodeUtilization source) {
    List<Integer> owing = sight.owing().apply(group);
    return owing.isEmpty()
        || (!source.hasRoomFor(0) && group.replicas() > 1 && owing.equals(List.of(source.id())));
  }

  private boolean helps(long bytes, NodeUtilization source, NodeUtilization target) {
    double closer = source.points(bytes) + target.points(bytes);
    return closer >= band(source) / GAIN_PARTS
        && closer <= (source.share() - target.share()) * 4 / 3
        && source.used() - target.used() >= band(source) / 2
        && target.hasRoomFor(bytes);
  }

  private boolean spread(PlacementGroup group, NodeUtilization source, NodeUtilization target) {
    SortedSet<Integer> others = stripes.others(group);
    boolean sameSite = source.node().place().site().equals(target.node().place().site());
    if (others.contains(target.id()) || !(sameSite || group.sites().anywhere())) {
      return false;
    }
    if (source.node().place().equals(target.node().place())) {
      return true;
    }
    List<Node> before =
        Stream.concat(group.full().stream(), others.stream())
            .flatMap(id -> Optional.ofNullable(fills.get(id)).stream())
            .map(NodeUtilization::node)
            .toList();
    List<Node> after = new ArrayList<>(before);
    after.remove(source.node());
    after.add(target.node());
    return !stripes.othersMove(group) && Spread.keeps(before, after);
  }

  /// Returns the bytes to move so that one of the two nodes reaches the average. If both are on the
  /// same side of the average, returns the bytes that equalize them.
  private double wanted(NodeUtilization source, NodeUtilization target) {
    double over = (source.share() - average) * source.capacity() / NodeUtilization.POINTS;
    double under = (average - target.share()) * target.capacity() / NodeUtilization.POINTS;
    double even = (source.share() - target.share()) / (source.points(1) + target.points(1));
    return over > 0 && under > 0 ? Math.min(over, under) : even;
  }

  private long bytes(PlacementGroup group) {
    return sight.bytes().applyAsLong(group.id());
  }
}
