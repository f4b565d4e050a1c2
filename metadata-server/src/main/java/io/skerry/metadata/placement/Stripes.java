package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Operations on stripes. A stripe is a set of placement groups that hold the shards of the same
/// chunks. A node must not be in two groups of one stripe, because its failure would lose two
/// shards.
public final class Stripes {
  private final SortedMap<Integer, SortedMap<Integer, SortedSet<Integer>>> nodes = new TreeMap<>();

  /// The properties shared by interchangeable stripes.
  public record Kind(int shards, Optional<SiteErasureCoding> siteConstraint) {
    /// Returns the kind used by namespaces with this erasure scheme and site constraint.
    public static Kind of(ErasureScheme scheme, SiteReplicas sites) {
      return new Kind(scheme.shards(), SiteErasureCoding.of(scheme, sites));
    }

    /// Returns the number of shards at each site.
    public SiteReplicas shardsPerSite() {
      return siteConstraint.map(SiteErasureCoding::shardsPerSite).orElse(SiteReplicas.ANYWHERE);
    }

    /// Returns the kind of an existing stripe.
    public static Kind of(List<PlacementGroup> stripe) {
      return new Kind(stripe.size(), stripe.getFirst().stripeConstraint());
    }

    private boolean matches(List<PlacementGroup> stripe) {
      return equals(of(stripe));
    }
  }

  Stripes(List<PlacementGroup> groups) {
    for (PlacementGroup group : groups) {
      if (group.isStriped()) {
        nodes
            .computeIfAbsent(group.stripe(), any -> new TreeMap<>())
            .put(group.id(), new TreeSet<>(group.holders()));
      }
    }
  }

  /// Returns the non-surplus members of the other groups in the stripe; empty for a replicated
  /// group.
  SortedSet<Integer> siblingNodes(PlacementGroup group) {
    SortedSet<Integer> others = new TreeSet<>();
    groups(group)
        .forEach((id, members) -> {
          if (id != group.id()) {
            others.addAll(members);
          }
        });
    return others;
  }

  private SortedMap<Integer, SortedSet<Integer>> groups(PlacementGroup group) {
    return nodes.getOrDefault(group.stripe(), Collections.emptySortedMap());
  }

  /// Returns whether another shard of the stripe is moving. Two independently planned moves could
  /// together worsen the spread.
  boolean isSiblingMoving(PlacementGroup group) {
    return group.isStriped() && siblingNodes(group).size() >= groups(group).size();
  }

  /// Records that the plan adds the node to the group.
  void join(PlacementGroup group, int node) {
    if (group.isStriped()) {
      groups(group).computeIfAbsent(group.id(), any -> new TreeSet<>()).add(node);
    }
  }

  /// Returns a key shared by groups that count toward the same per-node target: those with the same
  /// replica count or stripe width.
  int kind(PlacementGroup group) {
    return group.isStriped() ? -groups(group).size() : group.replicas();
  }

  /// Groups the erasure-coded placement groups by stripe.
  public static Collection<List<PlacementGroup>> of(List<PlacementGroup> groups) {
    SortedMap<Integer, List<PlacementGroup>> stripes = new TreeMap<>();
    for (PlacementGroup group : groups) {
      if (group.isStriped()) {
        stripes.computeIfAbsent(group.stripe(), any -> new ArrayList<>()).add(group);
      }
    }
    return stripes.values();
  }

  /// Returns the distinct stripe kinds that the namespaces require.
  public static List<Kind> requiredKinds(List<Namespace> namespaces) {
    return namespaces.stream()
        .filter(namespace -> !namespace.isErased() || namespace.isRelocating())
        .flatMap(it -> schemes(it).map(scheme -> Kind.of(scheme, it.policy().sites())))
        .distinct()
        .toList();
  }

  /// Relocated shards keep their scheme, which may be a former one.
  private static Stream<ErasureScheme> schemes(Namespace namespace) {
    return Stream.concat(
        namespace.policy().erasureRule().map(Namespace.ErasureRule::scheme).stream(),
        namespace.formerPolicies().schemes().stream().filter(_ -> namespace.isRelocating()));
  }

  /// Returns the updated groups of stripes that must be closed (no longer required) or reopened
  /// (required again).
  public static List<PlacementGroup> reconcile(
      List<PlacementGroup> groups, List<Namespace> namespaces) {
    List<Kind> required = requiredKinds(namespaces);
    return of(groups).stream()
        .filter(stripe -> stripe.getFirst().closed() == required.contains(Kind.of(stripe)))
        .flatMap(List::stream)
        .map(group -> group.withClosed(!group.closed()))
        .toList();
  }

  /// Represents each stripe of a kind as a single group, for use with [PlacementGroupPlanner].
  public static List<PlacementGroup> asGroups(List<PlacementGroup> groups, Kind kind) {
    SiteReplicas shardsPerSite = kind.shardsPerSite();
    return of(groups).stream()
        .filter(kind::matches)
        .map(stripe -> asGroup(stripe).constrainedTo(shardsPerSite))
        .toList();
  }

  private static PlacementGroup asGroup(List<PlacementGroup> stripe) {
    List<PlacementGroup.Member> members =
        stripe.stream()
            .flatMap(group -> group.members().stream())
            .filter(member -> member.state() != PlacementGroup.State.SURPLUS)
            .toList();
    return new PlacementGroup(stripe.get(0).stripe(), 1, stripe.size(), members);
  }

  /// Reassigns a stripe's groups to sites after its site constraint changes. A shard stays at its
  /// current or destination site while that site has slots left. This minimizes moves and prevents
  /// shards from waiting for each other's nodes.
  ///
  /// @param site maps a node ID to its site
  public static List<PlacementGroup> reassignSites(
      List<PlacementGroup> stripe, SiteErasureCoding next, IntFunction<String> site) {
    List<String> free = new ArrayList<>(next.shardsPerSite().replicaSites());
    SortedMap<Integer, PlacementGroup> moved = new TreeMap<>();
    List<Function<PlacementGroup, Stream<String>>> preferences =
        List.of(
            group -> group.fullNodes().stream().map(site::apply),
            group -> group.holders().stream().map(site::apply),
            group -> free.stream());
    for (Function<PlacementGroup, Stream<String>> preference : preferences) {
      for (PlacementGroup group : stripe) {
        Optional<String> chosenSite = preference.apply(group).filter(free::contains).findFirst();
        if (chosenSite.isPresent() && !moved.containsKey(group.id())) {
          free.remove(chosenSite.get());
          moved.put(
              group.id(), group.withMembers(group.members()).constrainedTo(chosenSite.get(), next));
        }
      }
    }
    return List.copyOf(moved.values());
  }

  /// Chooses a writable stripe for one chunk, using the seed. A stripe is writable if it is open
  /// and each group has one member that is up and has free space. `avoidNodes` is ignored if no
  /// stripe would qualify.
  ///
  /// @return the stripe's groups, or an empty list if no stripe is writable
  public static List<PlacementGroup> choose(
      ClusterMap map, Kind kind, long seed, List<Integer> avoidNodes) {
    Set<Integer> usable = new TreeSet<>();
    for (Node node : map.nodes()) {
      if (node.acceptsData() && node.up() && !node.space().isFull()) {
        usable.add(node.id());
      }
    }
    Set<Integer> best = new TreeSet<>(usable);
    avoidNodes.forEach(best::remove);
    return Placement.pick(candidates(map, kind, best), seed)
        .or(() -> Placement.pick(candidates(map, kind, usable), seed))
        .orElse(List.of());
  }

  private static List<List<PlacementGroup>> candidates(
      ClusterMap map, Kind kind, Set<Integer> usable) {
    return of(map.groups()).stream()
        .filter(kind::matches)
        .filter(stripe -> stripe.stream().allMatch(group -> isWritable(group, usable)))
        .toList();
  }

  private static boolean isWritable(PlacementGroup group, Set<Integer> usable) {
    return !group.closed()
        && group.fullNodes().size() == 1
        && group.writers().size() == 1
        && usable.contains(group.fullNodes().get(0));
  }
}
