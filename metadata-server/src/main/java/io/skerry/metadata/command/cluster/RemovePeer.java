package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Decides that a metadata server leaves the cluster for good; the leaders of the groups then take
/// it out of their members. The last one that votes cannot leave, nor those without whom too few of
/// the remaining ones answer.
///
/// @param lost it is down and will not come back
public record RemovePeer(Caller caller, String name, boolean lost, VoterLiveness seen)
    implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Peer known = VoterLiveness.require(state, name);
    if (!known.wanted()) {
      return Outcome.done();
    }
    if (!lost && !seen.up().contains(name)) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          "Metadata server %s is down; start it, or say that it is lost: --lost".formatted(name));
    }
    MetadataGroups.requireUnnamed(state, name);
    if (known.votes()) {
      seen.requireWithout(state, name);
    }
    state.put(known.in(Peer.State.LEAVING));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
