package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Starts the permanent removal of a metadata server; each metadata group's leader then removes it
/// from its configuration. Rejected unless the remaining voters have a live majority.
///
/// @param lost whether the server is down and will not return
public record RemovePeer(Caller caller, String name, boolean lost, VoterLiveness liveness)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Peer peer = VoterLiveness.requirePeer(state, name);
    if (!peer.isActive()) {
      return Outcome.done();
    }
    if (!lost && !liveness.up().contains(name)) {
      throw notPermitted(
          "Metadata server %s is down; start it, or use --lost if it is permanently lost"
              .formatted(name));
    }
    MetadataGroups.requireNotCustomVoter(state, name);
    if (peer.isVoter()) {
      liveness.requireQuorumWithout(state, name);
    }
    state.put(peer.withState(Peer.State.LEAVING));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
