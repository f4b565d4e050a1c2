package io.skerry.metadata.placement;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Decides where background jobs may write. They must leave free space for client writes, and their
/// chunks should be fully replicated.
public final class BackgroundWriteHeadroom {
  /// Each node's capacity divided by this value is reserved for client writes.
  private static final int HEADROOM_DIVISOR = 10;

  private BackgroundWriteHeadroom() {}

  /// Returns the nodes that must not receive background writes.
  public static List<Integer> excludedNodes(ClusterMap map) {
    return map.nodes().stream().filter(node -> !hasHeadroom(node)).map(Node::id).toList();
  }

  private static boolean hasHeadroom(Node node) {
    return node.acceptsData()
        && node.up()
        && node.space().freeBytes() > node.space().capacityBytes() / HEADROOM_DIVISOR;
  }

  /// Returns whether a new chunk can be fully replicated without the excluded nodes, and
  /// erasure-coded if the policy requires it.
  public static boolean isSufficient(ClusterMap map, Namespace.Policy policy) {
    List<Integer> excluded = excludedNodes(map);
    Set<Integer> avoided = new TreeSet<>(excluded);
    boolean fullyReplicated =
        Placement.choose(map, policy, 0, excluded).stream()
                .flatMap(group -> group.writers().stream())
                .filter(node -> !avoided.contains(node))
                .count()
            >= policy.replicas();
    return fullyReplicated
        && policy.erasureRule().stream()
            .map(rule -> Stripes.Kind.of(rule.scheme(), policy.sites()))
            .noneMatch(kind -> Stripes.choose(map, kind, 0, excluded).isEmpty());
  }
}
