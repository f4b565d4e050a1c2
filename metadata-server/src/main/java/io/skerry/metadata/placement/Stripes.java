package io.skerry.metadata.placement;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.SiteErasureCoding;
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

/// Placement groups that hold fragments of the same chunks: no node may be in two of one stripe, or
/// its loss would cost two fragments.
public final class Stripes {
  private final SortedMap<Integer, SortedMap<Integer, SortedSet<Integer>>> nodes = new TreeMap<>();

  /// What stripes have in common that stand in for each other.
  public record Kind(int shards, Optional<SiteErasureCoding> bound) {
    /// For the chunks of namespaces with this coding and these sites.
    public static Kind of(ErasureScheme coding, SiteReplicas sites) {
      return new Kind(coding.shards(), SiteErasureCoding.of(coding, sites));
    }

    /// How many fragments lie at which sites.
    public SiteReplicas shares() {
      return bound.map(SiteErasureCoding::shares).orElse(SiteReplicas.ANYWHERE);
    }

    /// Of the groups of one stripe.
    public static Kind of(List<PlacementGroup> stripe) {
      return new Kind(stripe.size(), stripe.getFirst().bound());
    }

    private boolean has(List<PlacementGroup> stripe) {
      return equals(of(stripe));
    }
  }

  Stripes(List<PlacementGroup> groups) {
    for (PlacementGroup group : groups) {
      if (group.striped()) {
        nodes
            .computeIfAbsent(group.stripe(), any -> new TreeMap<>())
            .put(group.id(), new TreeSet<>(group.holders()));
      }
    }
  }

  /// Nodes that hold something for the other groups of its stripe, and are to keep it; none of a
  /// group that holds whole chunks.
  SortedSet<Integer> others(PlacementGroup group) {
    SortedSet<Integer> others = new TreeSet<>();
    groups(group)
        .forEach(
            (id, members) -> {
              if (id != group.id()) {
                others.addAll(members);
              }
            });
    return others;
  }

  private SortedMap<Integer, SortedSet<Integer>> groups(PlacementGroup group) {
    return nodes.getOrDefault(group.stripe(), Collections.emptySortedMap());
  }

  /// Whether another fragment of its stripe is on its way. Two moves that are each judged without
  /// the other may together spread a stripe worse.
  boolean othersMove(PlacementGroup group) {
    return group.striped() && others(group).size() >= groups(group).size();
  }

  /// Notes that a plan puts a node into a group.
  void join(PlacementGroup group, int node) {
    if (group.striped()) {
      groups(group).computeIfAbsent(group.id(), any -> new TreeSet<>()).add(node);
    }
  }

  /// Groups of the same kind stand in for each other when nodes get their share of them: those of
  /// as many copies, or of stripes with as many fragments.
  int kind(PlacementGroup group) {
    return group.striped() ? -groups(group).size() : group.replicas();
  }

  /// The groups of each stripe.
  public static Collection<List<PlacementGroup>> of(List<PlacementGroup> groups) {
    SortedMap<Integer, List<PlacementGroup>> stripes = new TreeMap<>();
    for (PlacementGroup group : groups) {
      if (group.striped()) {
        stripes.computeIfAbsent(group.stripe(), any -> new ArrayList<>()).add(group);
      }
    }
    return stripes.values();
  }

  /// The kinds that namespaces cut their chunks for, each once.
  public static List<Kind> wanted(List<Namespace> namespaces) {
    return namespaces.stream()
        .filter(namespace -> !namespace.erased())
        .map(Namespace::policy)
        .flatMap(
            policy -> policy.coding().map(rule -> Kind.of(rule.coding(), policy.sites())).stream())
        .distinct()
        .toList();
  }

  /// The next epochs of groups whose stripes are open and not wanted, or closed and wanted again.
  public static List<PlacementGroup> reviewed(
      List<PlacementGroup> groups, List<Namespace> namespaces) {
    List<Kind> wanted = wanted(namespaces);
    return of(groups).stream()
        .filter(stripe -> stripe.getFirst().closed() == wanted.contains(Kind.of(stripe)))
        .flatMap(List::stream)
        .map(group -> group.withClosed(!group.closed()))
        .toList();
  }

  /// Every stripe of a kind as one group, so that more are planned beside them.
  public static List<PlacementGroup> asGroups(List<PlacementGroup> groups, Kind kind) {
    SiteReplicas shares = kind.shares();
    return of(groups).stream().filter(kind::has).map(stripe -> asGroup(stripe).at(shares)).toList();
  }

  private static PlacementGroup asGroup(List<PlacementGroup> stripe) {
    List<PlacementGroup.Member> members =
        stripe.stream()
            .flatMap(group -> group.members().stream())
            .filter(member -> member.state() != PlacementGroup.State.SURPLUS)
            .toList();
    return new PlacementGroup(stripe.get(0).stripe(), 1, stripe.size(), members);
  }

  /// The next epochs of a stripe's groups when its contents are bound to other sites. A fragment
  /// stays where it is, or is being copied to, while that site's share lasts. So as few move as can
  /// be, and none waits for a node that another one leaves only after it.
  ///
  /// @param site of a node
  public static List<PlacementGroup> movedTo(
      List<PlacementGroup> stripe, SiteErasureCoding next, IntFunction<String> site) {
    List<String> free = new ArrayList<>(next.shares().ofReplicas());
    SortedMap<Integer, PlacementGroup> moved = new TreeMap<>();
    List<Function<PlacementGroup, Stream<String>>> wishes =
        List.of(
            group -> group.full().stream().map(site::apply),
            group -> group.holders().stream().map(site::apply),
            group -> free.stream());
    for (Function<PlacementGroup, Stream<String>> wish : wishes) {
      for (PlacementGroup group : stripe) {
        Optional<String> place = wish.apply(group).filter(free::contains).findFirst();
        if (place.isPresent() && !moved.containsKey(group.id())) {
          free.remove(place.get());
          moved.put(group.id(), group.changed(group.members()).at(place.get(), next));
        }
      }
    }
    return List.copyOf(moved.values());
  }

  /// A stripe for one chunk, by the seed of those that can take one now: it is open, and each of
  /// its groups has one member, which is up and has space. Nodes are avoided only if there is a
  /// stripe without them.
  ///
  /// @return its groups; none if there is no such stripe
  public static List<PlacementGroup> choose(
      ClusterMap map, Kind kind, long seed, List<Integer> avoidNodes) {
    Set<Integer> usable = new TreeSet<>();
    for (Node node : map.nodes()) {
      if (node.takesData() && node.up() && !node.space().full()) {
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
        .filter(kind::has)
        .filter(stripe -> stripe.stream().allMatch(group -> atRest(group, usable)))
        .toList();
  }

  private static boolean atRest(PlacementGroup group, Set<Integer> usable) {
    return !group.closed()
        && group.full().size() == 1
        && group.writers().size() == 1
        && usable.contains(group.full().get(0));
  }
}
