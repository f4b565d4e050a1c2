package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Chooses placement groups for new chunks.
///
/// Considers the groups that match the policy's sites and replica count or, if there are none, have
/// more replicas. Prefers the groups with the most usable members (up and with free space; at least
/// `minReplicas`, at [#requiredSites] sites), then those that span the most sites. A seed breaks
/// ties. Avoided and draining nodes count as down unless no group would qualify. Nodes at
/// asynchronous sites are never usable.
public final class Placement {
  private Placement() {}

  /// Returns a placement group for one chunk, or empty if none has enough usable members.
  public static Optional<PlacementGroup> choose(
      ClusterMap map, Namespace.Policy policy, long seed, List<Integer> avoidNodes) {
    return pick(candidates(map, policy, avoidNodes), seed);
  }

  /// Returns all groups with the best score; empty if none has enough usable members.
  public static List<PlacementGroup> candidates(
      ClusterMap map, Namespace.Policy policy, List<Integer> avoidNodes) {
    List<PlacementGroup> usual = map.candidates(policy, () -> select(map, policy, List.of()));
    if (avoidNodes.isEmpty()) {
      return usual;
    }
    Set<Integer> avoided = new TreeSet<>(avoidNodes);
    List<PlacementGroup> others = usual.stream().filter(it -> !hasWriterIn(it, avoided)).toList();
    return others.isEmpty() ? select(map, policy, avoidNodes) : others;
  }

  private static boolean hasWriterIn(PlacementGroup group, Set<Integer> nodes) {
    for (PlacementGroup.Member member : group.members()) {
      if (member.acceptsWrites() && nodes.contains(member.node())) {
        return true;
      }
    }
    return false;
  }

  private static List<PlacementGroup> select(
      ClusterMap map, Namespace.Policy policy, List<Integer> avoidNodes) {
    List<PlacementGroup> best =
        best(map, policy, usableSites(map, policy, Optional.of(avoidNodes)));
    return best.isEmpty() ? best(map, policy, usableSites(map, policy, Optional.empty())) : best;
  }

  /// Returns the number of sites at which a new chunk must be durable: the policy's, or as many as
  /// the members of a placement group that are up can span (ADR 0054). Only a committed change of
  /// the map lowers it. A site that is full, or that a client cannot reach, is still required.
  public static int requiredSites(ClusterMap map, Namespace.Policy policy) {
    if (policy.minSites() == 1) {
      return 1;
    }
    SortedMap<Integer, String> up = new TreeMap<>();
    map.nodes().stream()
        .filter(node -> node.up() && !policy.isAsync(node))
        .forEach(node -> up.put(node.id(), node.location().site()));
    int most = 1;
    for (PlacementGroup group : matching(map.groups(), policy)) {
      List<String> sites = writerSites(group, up);
      if (sites.size() >= policy.minReplicas()) {
        most = Math.max(most, new TreeSet<>(sites).size());
      }
      if (most >= policy.minSites()) {
        return policy.minSites();
      }
    }
    return most;
  }

  /// Returns the site of each writer that is among the given nodes.
  private static List<String> writerSites(PlacementGroup group, Map<Integer, String> sites) {
    return group.writers().stream().filter(sites::containsKey).map(sites::get).toList();
  }

  /// Returns whether there would be a candidate if all nodes were up.
  public static boolean hasCapacity(ClusterMap map, Namespace.Policy policy) {
    List<Node> allUp =
        map.nodes().stream().map(it -> it.withState(true, it.address(), it.space())).toList();
    return !candidates(new ClusterMap(allUp, map.groups()), policy, List.of()).isEmpty();
  }

  /// Selects a candidate deterministically from the seed.
  public static <T> Optional<T> pick(List<T> candidates, long seed) {
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(candidates.get((int) Long.remainderUnsigned(mix(seed), candidates.size())));
  }

  private static List<PlacementGroup> best(
      ClusterMap map, Namespace.Policy policy, SortedMap<Integer, String> sites) {
    List<PlacementGroup> best = new ArrayList<>();
    long bestScore = -1;
    int required = requiredSites(map, policy);
    for (PlacementGroup group : matching(map.groups(), policy)) {
      if (required > 1 && new TreeSet<>(writerSites(group, sites)).size() < required) {
        continue;
      }
      long score = score(group, policy, sites);
      if (score > bestScore) {
        best.clear();
        bestScore = score;
      }
      if (score == bestScore && score >= 0) {
        best.add(group);
      }
    }
    return best;
  }

  /// Scores by usable members, then by sites spanned. Returns -1 if too few members are usable.
  private static long score(
      PlacementGroup group, Namespace.Policy policy, SortedMap<Integer, String> sites) {
    Set<String> spanned = new TreeSet<>();
    int up = 0;
    for (PlacementGroup.Member member : group.members()) {
      Optional<String> site = Optional.ofNullable(sites.get(member.node()));
      if (member.acceptsWrites() && site.isPresent()) {
        up++;
        site.filter(policy.sites()::allows).ifPresent(spanned::add);
      }
    }
    // Cap at the policy's replica count, so that a larger group does not win by size alone.
    int counted = Math.min(up, policy.replicas());
    return up < policy.minReplicas() ? -1 : (long) counted << 32 | spanned.size();
  }

  /// @param avoidNodes nodes to exclude along with draining nodes; if absent, neither is excluded
  private static SortedMap<Integer, String> usableSites(
      ClusterMap map, Namespace.Policy policy, Optional<List<Integer>> avoidNodes) {
    SortedMap<Integer, String> sites = new TreeMap<>();
    for (Node node : map.nodes()) {
      boolean usable =
          node.role() == Role.STORAGE
              && node.up()
              && !policy.isAsync(node)
              && node.space().freeBytes() >= policy.chunkBytes()
              && avoidNodes
                  .filter(avoid -> !node.acceptsData() || avoid.contains(node.id()))
                  .isEmpty();
      if (usable) {
        sites.put(node.id(), node.location().site());
      }
    }
    return sites;
  }

  private static List<PlacementGroup> matching(
      List<PlacementGroup> groups, Namespace.Policy policy) {
    int replicas = policy.replicas();
    List<PlacementGroup> replicated =
        groups.stream()
            .filter(group ->
                !group.isStriped() && !group.closed() && group.sites().equals(policy.sites()))
            .toList();
    List<PlacementGroup> exact =
        replicated.stream().filter(group -> group.replicas() == replicas).toList();
    return exact.isEmpty()
        ? replicated.stream().filter(group -> group.replicas() > replicas).toList()
        : exact;
  }

  /// The SplitMix64 output function, which maps adjacent seeds to unrelated groups.
  private static long mix(long seed) {
    long z = seed + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
