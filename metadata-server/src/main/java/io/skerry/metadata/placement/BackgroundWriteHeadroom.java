package io.skerry.metadata.placement;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.state.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Decides where background jobs may write. They must leave free space for client writes, and their
/// chunks should be fully replicated.
public final class BackgroundWriteHeadroom {
  /// Each node's capacity divided by this value is reserved for client writes.
  private static final int PARTS = 10;

  private BackgroundWriteHeadroom() {}

  /// Returns the nodes that must not receive background writes.
  public static List<Integer> lacking(ClusterMap map) {
    return map.nodes().stream().filter(node -> !spare(node)).map(Node::id).toList();
  }

  private static boolean spare(Node node) {
    return node.takesData()
        && node.up()
        && node.space().freeBytes() > node.space().capacityBytes() / PARTS;
  }

  /// Returns whether a new chunk can be fully replicated without the excluded nodes, and
  /// erasure-coded if the policy requires it.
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
