package io.skerry.metadata.state;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import java.util.List;

/// The nodes and placement groups known to a metadata group.
public record ClusterMap(List<Node> nodes, List<PlacementGroup> groups) {
  public ClusterMap {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
  }

  public static ClusterMap of(StateReader state) {
    return new ClusterMap(state.scanAll(Node.all()), state.scanAll(PlacementGroup.all()));
  }
}
