package io.skerry.metadata.command.mirror;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.snapshot.SnapshotCopies;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.SnapshotOriginal;
import java.util.List;

/// Brings a side up to date with the manual and scheduled snapshots of the link's primary.
///
/// @param originals all of them if `complete`, and otherwise the one that was just copied
public record CopySnapshots(
    long nowNanos, MirrorAccess access, List<SnapshotOriginal> originals, boolean complete)
    implements ClientCommand {
  public CopySnapshots {
    originals = List.copyOf(originals);
  }

  @Override
  public CommandProperties properties() {
    SpaceUse space = complete ? SpaceUse.FREES : SpaceUse.USES;
    return new CommandProperties(Effect.ADMINISTRATION, space, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.requireHeld(state);
    SnapshotCopies copies = new SnapshotCopies(state, link, nowNanos);
    boolean replica = link.role() == MirrorConfig.Role.REPLICA;
    if (complete && replica) {
      copies.follow(originals);
    } else if (complete || originals.size() != 1) {
      throw RejectedException.invalid("Only a replica follows a list of snapshots");
    } else if (replica) {
      copies.take(originals.getFirst());
    } else {
      copies.markCopied(originals.getFirst());
    }
    return Outcome.done();
  }
}
