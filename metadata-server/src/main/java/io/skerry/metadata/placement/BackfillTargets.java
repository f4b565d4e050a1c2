package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// The nodes eligible as backfill targets, indexed by rack to avoid scanning all nodes for each
/// placement group.
final class BackfillTargets {
  /// A target's free space must exceed its capacity divided by this value.
  private static final int MIN_FREE_DIVISOR = 20;

  private static final Comparator<Target> ORDER =
      Comparator.comparingDouble(Target::loadWithNext).thenComparingInt(it -> it.node().id());

  private final SortedMap<Integer, Integer> load = new TreeMap<>();
  private final SortedMap<Node.Location, NavigableSet<Target>> racks =
      new TreeMap<>(Comparator.comparing(Node.Location::site).thenComparing(Node.Location::rack));

  /// @param loadWithNext placement groups per byte of capacity, after adding one more group
  private record Target(Node node, double loadWithNext) {}

  /// @param available nodes that are up and accept data
  BackfillTargets(List<Node> available, List<PlacementGroup> groups) {
    groups.forEach(group -> group.writers().forEach(node -> load.merge(node, 1, Integer::sum)));
    available.stream()
        .filter(node -> node.space().freeBytes() > node.space().capacityBytes() / MIN_FREE_DIVISOR)
        .forEach(node -> rack(node).add(target(node)));
  }

  /// Selects a target. Prefers the best failure-domain spread, then nodes that are not busy, then
  /// the lowest load relative to capacity.
  ///
  /// @param staying the members that remain in the group
  Optional<Node> best(List<Node> staying, IntPredicate allowed, Predicate<Node> busy) {
    Comparator<Target> order =
        Comparator.comparing(Target::node, Spread.order(staying).thenComparing(busy::test))
            .thenComparing(ORDER);
    return racks.values().stream()
        .flatMap(rack -> best(rack, allowed, busy).stream())
        .min(order)
        .map(Target::node);
  }

  private static Optional<Target> best(
      NavigableSet<Target> rack, IntPredicate allowed, Predicate<Node> busy) {
    Optional<Target> first = Optional.empty();
    for (Target target : rack) {
      if (allowed.test(target.node().id())) {
        if (!busy.test(target.node())) {
          return Optional.of(target);
        }
        first = first.isPresent() ? first : Optional.of(target);
      }
    }
    return first;
  }

  /// Records that the plan adds the node to a placement group.
  void recordAssignment(Node node) {
    rack(node).remove(target(node));
    load.merge(node.id(), 1, Integer::sum);
    rack(node).add(target(node));
  }

  private NavigableSet<Target> rack(Node node) {
    return racks.computeIfAbsent(node.location(), any -> new TreeSet<>(ORDER));
  }

  private Target target(Node node) {
    return new Target(node, (load.getOrDefault(node.id(), 0) + 1.0) / node.space().capacityBytes());
  }
}
