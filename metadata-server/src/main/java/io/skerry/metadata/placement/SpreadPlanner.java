package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;

/// Finds placement groups that span fewer sites or racks than they could, typically after a repair
/// during a site outage (ADR 0017). Every suggested move improves the spread and no other move
/// reverses it, so the process terminates. A shard is evaluated against the rest of its stripe.
/// Groups with a site constraint are ignored.
public final class SpreadPlanner {
  private final NavigableMap<Integer, Node> nodes = new TreeMap<>();

  /// Node count by site and rack.
  private final NavigableMap<String, NavigableMap<Node.Location, Integer>> sites = new TreeMap<>();

  private final long racks;

  /// For each complete stripe, the nodes that hold its shards once pending moves finish.
  private final NavigableMap<Integer, List<Node>> stripes = new TreeMap<>();

  SpreadPlanner(List<Node> allNodes, List<PlacementGroup> groups) {
    allNodes.stream()
        .filter(NodeUtilization::isEligible)
        .forEach(node -> nodes.put(node.id(), node));
    for (Node node : nodes.values()) {
      sites
          .computeIfAbsent(
              node.location().site(),
              any -> new TreeMap<>(Comparator.comparing(Node.Location::rack)))
          .merge(node.location(), 1, Integer::sum);
    }
    this.racks = sites.values().stream().mapToLong(NavigableMap::size).sum();
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      if (stripe.stream().allMatch(this::hasShard)) {
        List<Integer> writers = stripe.stream().map(group -> group.writers().getFirst()).toList();
        stripes.put(stripe.getFirst().stripe(), eligibleNodes(writers));
      }
    }
  }

  private boolean hasShard(PlacementGroup group) {
    List<Integer> writers = group.writers();
    return writers.size() == 1
        && nodes.containsKey(writers.getFirst())
        && group.completeNodes().stream().anyMatch(nodes::containsKey);
  }

  private List<Node> eligibleNodes(List<Integer> ids) {
    return ids.stream().flatMap(id -> Optional.ofNullable(nodes.get(id)).stream()).toList();
  }

  /// Returns the groups whose spread can be improved. Replicated groups come first, then shards,
  /// most concentrated first to minimize the number of moves.
  public static List<PlacementGroup> poorlySpreadGroups(
      List<Node> nodes, List<PlacementGroup> groups) {
    return new SpreadPlanner(nodes, groups).poorlySpreadGroups(groups);
  }

  List<PlacementGroup> poorlySpreadGroups(List<PlacementGroup> groups) {
    return groups.stream()
        .filter(this::isPoorlySpread)
        .sorted(Comparator.comparing(PlacementGroup::isStriped).thenComparingLong(it -> -rank(it)))
        .toList();
  }

  private long rank(PlacementGroup group) {
    return group.isStriped()
        ? Spread.rank(redundancySet(group), eligibleNodes(group.fullNodes()).getFirst().location())
        : 0;
  }

  /// Returns whether a healthy group could span more sites or racks, or a shard could move to a
  /// failure domain with fewer shards of its stripe. For a stripe, what matters is how many shards
  /// fail together.
  boolean isPoorlySpread(PlacementGroup group) {
    List<Node> full = eligibleNodes(group.fullNodes());
    if (!group.sites().isUnconstrained()
        || full.size() != group.replicas()
        || group.writers().size() != group.replicas()) {
      return false;
    }
    if (group.isStriped()) {
      return stripes.containsKey(group.stripe())
          && hasBetterLocation(redundancySet(group), full.getFirst());
    }
    return distinct(full, node -> node.location().site()) < Math.min(group.replicas(), sites.size())
        || distinct(full, Node::location) < Math.min(group.replicas(), racks);
  }

  private static long distinct(List<Node> members, Function<Node, Object> domain) {
    return members.stream().map(domain).distinct().count();
  }

  /// Checking one more rack per site than there are shards is enough to find an unused rack.
  private boolean hasBetterLocation(List<Node> stripe, Node member) {
    return sites.values().stream()
        .flatMap(site -> site.entrySet().stream().limit(stripe.size() + 1L))
        .filter(rack -> rack.getValue() > Spread.inRack(stripe, rack.getKey()))
        .anyMatch(rack -> Spread.isImprovedByMove(stripe, member, rack.getKey()));
  }

  /// Returns the nodes that hold the group's replicas or its stripe's shards.
  List<Node> redundancySet(PlacementGroup group) {
    return group.isStriped()
        ? stripes.getOrDefault(group.stripe(), List.of())
        : eligibleNodes(group.fullNodes());
  }

  /// Returns the full members whose replacement would improve the spread, most concentrated first.
  List<Node> replaceable(PlacementGroup group, Node replacement) {
    List<Node> before = redundancySet(group);
    return eligibleNodes(group.fullNodes()).stream()
        .filter(member -> Spread.isImprovedByMove(before, member, replacement.location()))
        .sorted(
            Spread.order(before)
                .reversed()
                .thenComparing(Comparator.comparingInt(Node::id).reversed()))
        .toList();
  }

  /// Reinstates members that were replaced during an outage, if that improves the spread. This
  /// happens before they delete data that would otherwise have to be copied to their site again.
  ///
  /// @param recentlyDown selects nodes that were down recently. Without this filter, an undersized
  ///   node would be backfilled and evicted endlessly
  /// @return the new memberships; at most one per stripe, because each change affects the next
  ///   choice
  public static List<PlacementGroup> reinstate(
      List<Node> nodes, List<PlacementGroup> groups, IntPredicate recentlyDown) {
    SpreadPlanner planner = new SpreadPlanner(nodes, groups);
    Stripes stripes = new Stripes(groups);
    Set<Integer> changed = new TreeSet<>();
    return groups.stream()
        .filter(group -> group.members().size() > group.replicas() && planner.isPoorlySpread(group))
        .flatMap(group ->
            planner
                .reinstate(group, recentlyDown.and(it -> !stripes.siblingNodes(group).contains(it)))
                .stream())
        .filter(group -> !group.isStriped() || changed.add(group.stripe()))
        .limit(RepairPlanner.MAX_CHANGES)
        .toList();
  }

  private Optional<PlacementGroup> reinstate(PlacementGroup group, IntPredicate recentlyDown) {
    return group.members().stream()
        .filter(member -> !member.acceptsWrites() && recentlyDown.test(member.node()))
        .flatMap(member -> Optional.ofNullable(nodes.get(member.node())).stream())
        .filter(node -> !node.space().isFull())
        .flatMap(node ->
            replaceable(group, node).stream().map(it -> withMove(group, it.id(), node.id())))
        .findFirst();
  }

  /// Returns the group with `source` marked as moving and `target` as backfilling.
  static PlacementGroup withMove(PlacementGroup group, int source, int target) {
    int epoch = group.epoch() + 1;
    List<Member> members = new ArrayList<>();
    for (Member member : group.members()) {
      if (member.node() != target) {
        members.add(member.node() == source ? new Member(source, State.MOVING, epoch) : member);
      }
    }
    members.add(new Member(target, State.BACKFILLING, epoch));
    return group.withMembers(members);
  }
}
