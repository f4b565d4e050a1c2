package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.snapshot.MaintainSnapshots;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import java.util.List;
import java.util.Optional;

/// Releases a link's snapshots, except for `retained` and the recovery point.
///
/// @param point a new recovery point. At a replica it ends a round, so the tree is consistent: the
///   command takes that snapshot and the scheduled ones that are due.
public record RetainMirrorSnapshots(
    long nowNanos, MirrorAccess access, Optional<MirrorRecoveryPoint> point, List<String> retained)
    implements ClientCommand {
  public RetainMirrorSnapshots {
    retained = List.copyOf(retained);
  }

  @Override
  public CommandProperties properties() {
    SpaceUse space = point.isEmpty() ? SpaceUse.FREES : SpaceUse.USES;
    return new CommandProperties(Effect.ADMINISTRATION, space, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.requireHeld(state);
    boolean endsRound = point.isPresent() && link.role() == MirrorConfig.Role.REPLICA;
    LinkSnapshots snapshots = new LinkSnapshots(state, endsRound ? link.withDirty(false) : link);
    if (point.isPresent() && !link.snapshots().names().contains(point.get().snapshot())) {
      if (!endsRound) {
        throw notFound("Mirror " + link.name() + " has no such snapshot");
      }
      snapshots.create(point.get().snapshot(), nowNanos);
    }
    snapshots.retain(point.or(link.snapshots()::recoveryPoint), retained);
    if (endsRound) {
      new MaintainSnapshots(nowNanos, link.namespace()).takeDue(state);
    }
    return Outcome.done();
  }
}
