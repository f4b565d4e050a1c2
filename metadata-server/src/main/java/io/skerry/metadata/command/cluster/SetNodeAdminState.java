package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;

/// Drains a storage node, or returns it to service and ends its maintenance window. Rejects a drain
/// that could never finish. Outcome: the node ID.
public record SetNodeAdminState(int node, Node.AdminState adminState)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (adminState == Node.AdminState.REMOVED) {
      throw invalid("Use skerry node remove to remove a node");
    }
    Node existing = StorageNodes.require(state, node);
    boolean serves = adminState == Node.AdminState.SERVING;
    Node changed =
        existing
            .withAdminState(adminState)
            .withMaintenanceUntil(serves ? 0 : existing.maintenanceUntilMillis());
    if (existing.equals(changed)) {
      return Outcome.done((long) node);
    }
    if (adminState == Node.AdminState.DRAINING) {
      requireEnoughNodesAtSite(state, existing);
      requireEnoughNodes(state, existing);
    }
    state.put(changed);
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  private static void requireEnoughNodes(Overlay state, Node node) throws RejectedException {
    long others =
        state.clusterMap().nodes().stream()
            .filter(other -> other.id() != node.id() && other.acceptsData())
            .count();
    int replicas =
        StorageNodes.groupsOf(state, node.id()).stream()
            .mapToInt(PlacementGroup::replicas)
            .max()
            .orElse(0);
    if (others < replicas) {
      throw notPermitted(
          ("Node %s cannot be drained: %d replicas need %d other storage nodes, but"
                  + " there are only %d; add a node")
              .formatted(node.name(), replicas, replicas, others));
    }
    for (List<PlacementGroup> stripe : Stripes.of(state.clusterMap().groups())) {
      if (others < stripe.size()
          && stripe.stream().anyMatch(group -> group.holders().contains(node.id()))) {
        throw notPermitted(
            ("Node %s cannot be drained: %d shards need as many other storage nodes, but there are"
                    + " only %d; add a node, or change the erasure scheme and see skerry namespace"
                    + " transcode --help")
                .formatted(node.name(), stripe.size(), others));
      }
    }
  }

  private static void requireEnoughNodesAtSite(Overlay state, Node node) throws RejectedException {
    String site = node.location().site();
    long others = SiteRules.nodesAt(state, site) - (node.acceptsData() ? 1 : 0);
    for (PlacementGroup group : StorageNodes.groupsOf(state, node.id())) {
      SiteReplicas required =
          group.stripeConstraint().map(SiteErasureCoding::shardsPerSite).orElse(group.sites());
      if (others < required.replicasAt(site)) {
        throw notPermitted(
            "Node %s cannot be drained: it stores %s with the site constraint %s; add a node at %s"
                .formatted(node.name(), group.isStriped() ? "shards" : "data", required, site));
      }
    }
  }
}
