package io.skerry.cli.admin.node;

import io.skerry.client.admin.ClusterDescription;
import io.skerry.proto.types.PlacementState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Describes the disk utilization of a storage node and any rebalancing that involves it.
public record NodeUsage(ClusterDescription description, ClusterDescription.Node node) {
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    node.usedPercent().ifPresent(used -> lines.add(used + "% of capacity used"));
    long outgoing = count(group -> hasState(group, PlacementState.MOVING));
    long incoming =
        count(
            group ->
                hasState(group, PlacementState.BACKFILLING)
                    && group.states().contains(PlacementState.MOVING));
    if (outgoing > 0) {
      lines.add(
          "%d placement groups are moving off this node to balance usage or spread replicas"
              .formatted(outgoing));
    }
    if (incoming > 0) {
      lines.add(
          "%d placement groups are moving to this node to balance usage or spread replicas"
              .formatted(incoming));
    }
    return lines;
  }

  private boolean hasState(ClusterDescription.PlacementGroup group, PlacementState state) {
    return group.state(node.id()).filter(state::equals).isPresent();
  }

  private long count(Predicate<ClusterDescription.PlacementGroup> filter) {
    return description.placementGroups().stream().filter(filter).count();
  }
}
