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

/// Decides which members of placement groups move, so that nodes are about equally full. What it
/// begins {@link RepairPlanner} ends.
///
/// Two nodes are uneven if what their groups fill of them differs by more than a band, and their
/// disks say so, too: what a disk has not yet freed does not count again. Then one group moves from
/// one to the other, of the size that evens them out best. It never overshoots by more than a third
/// of the difference, so every move brings all nodes together closer, and there is a last one. A
/// node that is nearly full comes first, and its band is narrow.
///
/// Before that, groups move that could lie at more sites or in more racks ({@link SpreadPlanner}),
/// as long as that makes no nodes uneven; after it, while a node is nearly full.
///
/// Nothing begins while any group lacks a member: repair goes first.
public final class RebalancePlanner {
  /// Groups that move off or to one node at the same time.
  static final int MAX_MOVES_PER_NODE = 2;

  /// For the sake of spread a node is in so many times the groups that it should be in.
  private static final long MAX_SHARES = 2;

  /// A move that helps by less than this part of the band is not worth its while.
  private static final double GAIN_PARTS = 100;

  /// Fullest and emptiest nodes that are looked at, as many of each rack, so that a rack in which
  /// nothing can move hides no other.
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

  /// What an operator wants.
  ///
  /// @param band points of percent by which nodes may differ
  /// @param maxMoves groups that move at the same time; 0: none ever
  /// @param groupsPerNode as for new groups
  public record Rule(int band, int maxMoves, int groupsPerNode) {}

  /// What the leader knows besides the map.
  ///
  /// @param out nodes that have been silent for so long that they count as lost
  /// @param bytes of a placement group on each of its members, about
  /// @param owing the full members of a group that lack chunks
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

  /// Whether disks differ so much that a plan may find something, as far as heartbeats tell: false
  /// nearly always, and far cheaper to see.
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

  /// Whether a plan may find something, by the same kind of look.
  public static boolean due(List<Node> nodes, List<PlacementGroup> groups, Rule rule) {
    return uneven(nodes, rule)
        || (rule.maxMoves() > 0
            && groups.stream().anyMatch(new SpreadPlanner(nodes, groups)::crowded));
  }

  /// Whether every group has all its members on nodes that are up, so that repair needs nothing.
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

  /// The next moves, as memberships: one member fills, and the one that it replaces moves. Empty
  /// while something else is to be done first, and once nodes are even.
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

  /// A small site gets no more than it can hold, now or when the groups have grown.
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

  /// Nodes that may move something, in this order, some of each rack.
  private List<NodeUtilization> first(Comparator<NodeUtilization> order) {
    long racks = fills.values().stream().map(fill -> rack(fill.node())).distinct().count();
    // Where thousands may move at once, as in a trial, few plans that find many are cheaper.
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

  /// One move off a node, to the emptiest that can take a group of it.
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

  /// Whether the group is whole, and the node stays in enough others.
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

  /// A full node can never fetch what it owes: the one that takes its place does, from the others.
  /// Any other node fetches first, since the debts of one that moves are not worked off.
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

  /// Bytes that bring the first of two nodes to the average, or if both are on one side of it, one
  /// as near to it as the other.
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
