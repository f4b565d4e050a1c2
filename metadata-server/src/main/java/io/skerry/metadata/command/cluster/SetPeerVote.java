package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Sets whether a metadata server should be a voter or a learner; each metadata group's leader then
/// applies the change. A demotion is rejected unless the remaining voters have a live majority.
public record SetPeerVote(Caller caller, String name, boolean votes, VoterLiveness liveness)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Peer peer = VoterLiveness.requirePeer(state, name);
    if (!peer.isActive()) {
      throw notPermitted("Metadata server " + name + " is leaving the cluster");
    }
    if (peer.isVoter() == votes) {
      return Outcome.done();
    }
    if (votes) {
      VoterLiveness.requireBelowVoterLimit(state.scanAll(Peer.all()));
    } else {
      liveness.requireQuorumWithout(state, name);
    }
    state.put(peer.withState(votes ? Peer.State.PROMOTED : Peer.State.LEARNING));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
