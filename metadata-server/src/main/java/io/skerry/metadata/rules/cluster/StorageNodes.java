package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Role;
import java.util.List;

/// Node lookups for administrative commands.
public final class StorageNodes {
  private StorageNodes() {}

  /// Returns the storage node, or fails if it is unknown or removed.
  public static Node require(Overlay state, int id) throws RejectedException {
    return state
        .get(Node.key(id))
        .filter(node -> node.role() == Role.STORAGE && !node.isRemoved())
        .orElseThrow(() -> notFound("No such storage node: " + id));
  }

  /// Returns the storage node or worker, or fails if it is unknown or removed.
  public static Node requirePresent(Overlay state, int id) throws RejectedException {
    return state
        .get(Node.key(id))
        .filter(node -> !node.isRemoved())
        .orElseThrow(() -> notFound("No such node: " + id));
  }

  /// Returns the placement groups that include the node in any state.
  public static List<PlacementGroup> groupsOf(Overlay state, int node) {
    return state.clusterMap().groups().stream()
        .filter(group -> group.member(node).isPresent())
        .toList();
  }
}
