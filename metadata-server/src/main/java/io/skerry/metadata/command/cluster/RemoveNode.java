package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Permanently removes a storage node or worker. Its row remains so that its certificate is
/// rejected. Outcome: the node ID.
///
/// @param lost whether the node's data is permanently lost; the submitter must have verified that
///   it holds no chunk's last replica
/// @param unneeded placement groups in which the node is surplus and all chunks are confirmed to be
///   stored elsewhere
public record RemoveNode(int node, boolean lost, List<Integer> unneeded)
    implements ClientCommand.Administration {
  public RemoveNode {
    unneeded = List.copyOf(unneeded);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Node existing = StorageNodes.requirePresent(state, node);
    List<PlacementGroup> groups = StorageNodes.groupsOf(state, node);
    List<PlacementGroup> dependent = groups.stream().filter(this::isNeededIn).toList();
    if (!dependent.isEmpty()) {
      requireLost(existing, dependent.size());
    }
    for (PlacementGroup group : groups) {
      state.put(
          group.withMembers(
              group.members().stream().filter(member -> member.node() != node).toList()));
    }
    state.put(existing.withAdminState(Node.AdminState.REMOVED));
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  private boolean isNeededIn(PlacementGroup group) {
    boolean surplus = group.in(PlacementGroup.State.SURPLUS).contains(node);
    return !surplus || !unneeded.contains(group.id());
  }

  private void requireLost(Node existing, int groups) throws RejectedException {
    if (existing.up()) {
      throw notPermitted(
          ("Node %s is up and still needed in %d placement groups; drain it and wait for"
                  + " the drain to finish")
              .formatted(existing.name(), groups));
    }
    if (!lost) {
      throw notPermitted(
          ("Node %s is down and still needed in %d placement groups; start it, or use --lost if it"
                  + " is permanently lost")
              .formatted(existing.name(), groups));
    }
  }
}
