package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Decides whether a metadata server votes or follows as a learner; the leaders of the groups then
/// make it so. Nobody loses his vote whom the others could not do without.
public record SetPeerVote(Caller caller, String name, boolean votes, VoterLiveness seen)
    implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Peer known = VoterLiveness.require(state, name);
    if (!known.wanted()) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED, "Metadata server " + name + " leaves the cluster");
    }
    if (known.votes() == votes) {
      return Outcome.done();
    }
    if (votes) {
      VoterLiveness.requireRoom(state.scan(Peer.all(), Integer.MAX_VALUE));
    } else {
      seen.requireWithout(state, name);
    }
    state.put(known.in(votes ? Peer.State.PROMOTED : Peer.State.LEARNING));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
