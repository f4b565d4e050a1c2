package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// Computes a namespace's capacity and free space for `df`.
public record FileSystemSpace(int namespace) {
  /// The raw space of all storage nodes that receive writes, and the namespace's usage and quota.
  public record Space(
      long capacityBytes,
      long freeBytes,
      int replicas,
      long inodes,
      long usedBytes,
      Namespace.Quota quota,
      long historyBytes) {}

  public Space execute(StateReader state) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    Set<Integer> members = new TreeSet<>();
    state.scanAll(PlacementGroup.all()).forEach(group -> members.addAll(group.writers()));
    List<Node> nodes =
        state.scanAll(Node.all()).stream().filter(node -> members.contains(node.id())).toList();
    SiteReplicas sites = row.policy().sites();
    return new Space(
        usable(nodes, sites, node -> node.space().capacityBytes()),
        usable(nodes, sites, node -> node.up() ? node.space().freeBytes() : 0),
        row.policy().replicas(),
        state.counter(Counter.Kind.INODES_LIVE, namespace),
        state.counter(Counter.Kind.BYTES_LIVE, namespace),
        row.quota(),
        state.counter(Counter.Kind.HISTORY_BYTES, namespace));
  }

  /// Under a site constraint, the site with the least space per replica is the limit. A site with
  /// no space, such as one that is down, is ignored because writes continue without it.
  private static long usable(List<Node> nodes, SiteReplicas sites, ToLongFunction<Node> bytes) {
    if (sites.isUnconstrained()) {
      return nodes.stream().mapToLong(bytes).sum();
    }
    long perReplica = 0;
    for (String site : sites.names()) {
      long atSite =
          nodes.stream().filter(node -> node.location().site().equals(site)).mapToLong(bytes).sum()
              / sites.replicasAt(site);
      perReplica = perReplica == 0 || (atSite > 0 && atSite < perReplica) ? atSite : perReplica;
    }
    return perReplica * sites.replicaSites().size();
  }
}
