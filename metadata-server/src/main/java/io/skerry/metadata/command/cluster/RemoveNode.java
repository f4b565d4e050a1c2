package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Permanently removes a storage node or worker. Its row remains so that its certificate is
/// rejected. Outcome: the node ID.
///
/// @param lost whether the node's data is permanently lost; the submitter must have verified that
///   it holds no chunk's last replica
/// @param unneeded placement groups in which the node is surplus and all chunks are confirmed to be
///   stored elsewhere
public record RemoveNode(int node, boolean lost, List<Integer> unneeded) implements Command {
  public RemoveNode {
    unneeded = List.copyOf(unneeded);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Node known = StorageNodes.requirePresent(state, node);
    List<PlacementGroup> groups = StorageNodes.groupsOf(state, node);
    List<PlacementGroup> needing = groups.stream().filter(this::needed).toList();
    if (!needing.isEmpty()) {
      requireLost(known, needing.size());
    }
    for (PlacementGroup group : groups) {
      state.put(
          group.changed(group.members().stream().filter(member -> member.node() != node).toList()));
    }
    state.put(known.withDuty(Node.Duty.REMOVED));
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  private boolean needed(PlacementGroup group) {
    boolean surplus = group.in(PlacementGroup.State.SURPLUS).contains(node);
    return !surplus || !unneeded.contains(group.id());
  }

  private void requireLost(Node known, int groups) throws RejectedException {
    if (known.up()) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          "Node %s is up and still needed in %d placement groups; drain it and wait for the drain to finish"
              .formatted(known.name(), groups));
    }
    if (!lost) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          ("Node %s is down and still needed in %d placement groups; start it, or use --lost if it is permanently lost")
              .formatted(known.name(), groups));
    }
  }
}
