package io.skerry.metadata.placement;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.state.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Where contents may be written that nobody waits for: they must not take the last room from those
/// who do, and should get all their copies.
public final class BackgroundWriteHeadroom {
  /// One part in so many of each storage node is left to others.
  private static final int PARTS = 10;

  private BackgroundWriteHeadroom() {}

  /// The nodes that get nothing.
  public static List<Integer> lacking(ClusterMap map) {
    return map.nodes().stream().filter(node -> !spare(node)).map(Node::id).toList();
  }

  private static boolean spare(Node node) {
    return node.takesData()
        && node.up()
        && node.space().freeBytes() > node.space().capacityBytes() / PARTS;
  }

  /// Whether a new chunk that avoids those gets all its copies, and can become fragments if it is
  /// to.
  public static boolean suffices(ClusterMap map, Namespace.Policy policy) {
    List<Integer> lacking = lacking(map);
    Set<Integer> avoided = new TreeSet<>(lacking);
    boolean replicas =
        Placement.choose(map, policy, 0, lacking).stream()
                .flatMap(group -> group.writers().stream())
                .filter(node -> !avoided.contains(node))
                .count()
            >= policy.replicas();
    return replicas
        && policy.coding().stream()
            .map(rule -> Stripes.Kind.of(rule.coding(), policy.sites()))
            .noneMatch(kind -> Stripes.choose(map, kind, 0, lacking).isEmpty());
  }
}
