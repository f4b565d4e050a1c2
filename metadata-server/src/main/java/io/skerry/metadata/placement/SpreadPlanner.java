package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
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

/// Finds placement groups whose copies lie at fewer sites, or in fewer racks, than they could:
/// repair takes what there is while a site is away (ADR 0091). Each move that it suggests spreads a
/// group further and no other move undoes that, so there is a last one. A fragment is spread among
/// the others of its stripe. Groups that are bound to sites are left alone.
public final class SpreadPlanner {
  private final NavigableMap<Integer, Node> nodes = new TreeMap<>();

  /// How many nodes stand in each rack of each site.
  private final NavigableMap<String, NavigableMap<Node.Place, Integer>> sites = new TreeMap<>();

  private final long racks;

  /// Of each stripe that lacks nothing, where its fragments lie once those that move have arrived.
  private final NavigableMap<Integer, List<Node>> stripes = new TreeMap<>();

  SpreadPlanner(List<Node> known, List<PlacementGroup> groups) {
    known.stream().filter(NodeUtilization::known).forEach(node -> nodes.put(node.id(), node));
    for (Node node : nodes.values()) {
      sites
          .computeIfAbsent(
              node.place().site(), any -> new TreeMap<>(Comparator.comparing(Node.Place::rack)))
          .merge(node.place(), 1, Integer::sum);
    }
    this.racks = sites.values().stream().mapToLong(NavigableMap::size).sum();
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      if (stripe.stream().allMatch(this::hasShard)) {
        List<Integer> writers = stripe.stream().map(group -> group.writers().getFirst()).toList();
        stripes.put(stripe.getFirst().stripe(), known(writers));
      }
    }
  }

  private boolean hasShard(PlacementGroup group) {
    List<Integer> writers = group.writers();
    return writers.size() == 1
        && nodes.containsKey(writers.getFirst())
        && group.complete().stream().anyMatch(nodes::containsKey);
  }

  private List<Node> known(List<Integer> ids) {
    return ids.stream().flatMap(id -> Optional.ofNullable(nodes.get(id)).stream()).toList();
  }

  /// Those of the groups that could be spread further: first those of copies, then fragments, of
  /// which the most crowded come first, so that few have to move.
  public static List<PlacementGroup> crowdedOf(List<Node> nodes, List<PlacementGroup> groups) {
    return new SpreadPlanner(nodes, groups).crowdedOf(groups);
  }

  List<PlacementGroup> crowdedOf(List<PlacementGroup> groups) {
    return groups.stream()
        .filter(this::crowded)
        .sorted(Comparator.comparing(PlacementGroup::striped).thenComparingLong(it -> -rank(it)))
        .toList();
  }

  private long rank(PlacementGroup group) {
    return group.striped()
        ? Spread.rank(together(group), known(group.full()).getFirst().place())
        : 0;
  }

  /// Whether a whole group could be at more sites or in more racks, or its fragment at one that has
  /// fewer of the stripe: it counts how many are lost together, not whether one is left.
  boolean crowded(PlacementGroup group) {
    List<Node> full = known(group.full());
    if (!group.sites().anywhere()
        || full.size() != group.replicas()
        || group.writers().size() != group.replicas()) {
      return false;
    }
    if (group.striped()) {
      return stripes.containsKey(group.stripe()) && betterPlace(together(group), full.getFirst());
    }
    return distinct(full, node -> node.place().site()) < Math.min(group.replicas(), sites.size())
        || distinct(full, Node::place) < Math.min(group.replicas(), racks);
  }

  private static long distinct(List<Node> of, Function<Node, Object> domain) {
    return of.stream().map(domain).distinct().count();
  }

  /// Of a site with more racks than there are fragments, some are enough to find one that has none.
  private boolean betterPlace(List<Node> stripe, Node member) {
    return sites.values().stream()
        .flatMap(site -> site.entrySet().stream().limit(stripe.size() + 1L))
        .filter(rack -> rack.getValue() > Spread.inRack(stripe, rack.getKey()))
        .anyMatch(rack -> Spread.widens(stripe, member, rack.getKey()));
  }

  /// The nodes that have the chunks of a crowded group, as copies or as fragments.
  List<Node> together(PlacementGroup group) {
    return group.striped() ? stripes.getOrDefault(group.stripe(), List.of()) : known(group.full());
  }

  /// The full members in whose place a node would spread a group further, the most crowded first.
  List<Node> replaceable(PlacementGroup group, Node by) {
    List<Node> before = together(group);
    return known(group.full()).stream()
        .filter(member -> Spread.widens(before, member, by.place()))
        .sorted(
            Spread.order(before)
                .reversed()
                .thenComparing(Comparator.comparingInt(Node::id).reversed()))
        .toList();
  }

  /// Members that were replaced while they were away take their place again where that spreads the
  /// group, before they delete what would have to be sent to their site once more.
  ///
  /// @param back nodes that were down a short while ago. Not any, or one that is too small would be
  ///   filled and given up for ever
  /// @return the next memberships; one of each stripe, since it changes what is good for the next
  public static List<PlacementGroup> takeBack(
      List<Node> nodes, List<PlacementGroup> groups, IntPredicate back) {
    SpreadPlanner planner = new SpreadPlanner(nodes, groups);
    Stripes stripes = new Stripes(groups);
    Set<Integer> changed = new TreeSet<>();
    return groups.stream()
        .filter(group -> group.members().size() > group.replicas() && planner.crowded(group))
        .flatMap(
            group ->
                planner
                    .takeBack(group, back.and(it -> !stripes.others(group).contains(it)))
                    .stream())
        .filter(group -> !group.striped() || changed.add(group.stripe()))
        .limit(RepairPlanner.MAX_CHANGES)
        .toList();
  }

  private Optional<PlacementGroup> takeBack(PlacementGroup group, IntPredicate back) {
    return group.members().stream()
        .filter(member -> !member.writes() && back.test(member.node()))
        .flatMap(member -> Optional.ofNullable(nodes.get(member.node())).stream())
        .filter(node -> !node.space().full())
        .flatMap(
            node -> replaceable(group, node).stream().map(it -> moved(group, it.id(), node.id())))
        .findFirst();
  }

  /// One member moves, and a node fills for it.
  static PlacementGroup moved(PlacementGroup group, int source, int target) {
    int epoch = group.epoch() + 1;
    List<Member> members = new ArrayList<>();
    for (Member member : group.members()) {
      if (member.node() != target) {
        members.add(member.node() == source ? new Member(source, State.MOVING, epoch) : member);
      }
    }
    members.add(new Member(target, State.FILLING, epoch));
    return group.changed(members);
  }
}
