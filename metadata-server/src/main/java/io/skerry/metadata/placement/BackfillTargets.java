package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// The nodes that repair may fill, by rack, so that nobody looks at all of them for each group.
final class BackfillTargets {
  /// A node is not filled that has less than this part of its capacity free.
  private static final int ROOM_PARTS = 20;

  private static final Comparator<Target> ORDER =
      Comparator.comparingDouble(Target::loadWithNext).thenComparingInt(it -> it.node().id());

  private final SortedMap<Integer, Integer> load = new TreeMap<>();
  private final SortedMap<Node.Place, NavigableSet<Target>> racks =
      new TreeMap<>(Comparator.comparing(Node.Place::site).thenComparing(Node.Place::rack));

  /// @param loadWithNext groups for each byte of the node, with one more
  private record Target(Node node, double loadWithNext) {}

  /// @param sound nodes that take data and are up
  BackfillTargets(List<Node> sound, List<PlacementGroup> groups) {
    groups.forEach(group -> group.writers().forEach(node -> load.merge(node, 1, Integer::sum)));
    sound.stream()
        .filter(node -> node.space().freeBytes() > node.space().capacityBytes() / ROOM_PARTS)
        .forEach(node -> rack(node).add(target(node)));
  }

  /// Of the nodes that spread a group best, one that is not busy if there is one, and of those the
  /// one with fewest groups for its size.
  ///
  /// @param staying nodes that the group has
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

  /// Notes that a plan puts one of them into a group.
  void joined(Node node) {
    rack(node).remove(target(node));
    load.merge(node.id(), 1, Integer::sum);
    rack(node).add(target(node));
  }

  private NavigableSet<Target> rack(Node node) {
    return racks.computeIfAbsent(node.place(), any -> new TreeSet<>(ORDER));
  }

  private Target target(Node node) {
    return new Target(node, (load.getOrDefault(node.id(), 0) + 1.0) / node.space().capacityBytes());
  }
}
