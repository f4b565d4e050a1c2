package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;

/// Takes a manual snapshot. Outcome: generation, creation time in nanoseconds, last inode number.
public record CreateSnapshot(long nowNanos, Caller caller, int namespace, Name name)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.AUXILIARY_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Namespace row = SnapshotRules.requireOwner(state, caller, namespace);
    SnapshotRules.requireAvailable(state, namespace, name);
    SnapshotRules.requireUnreserved(caller, name);
    boolean reserve = caller.superuser() && !state.mirrors(namespace).isEmpty();
    SnapshotRules.requireSlot(state, row, reserve ? SnapshotRules.RESERVED_SNAPSHOTS : 0);
    // A restore starts with a snapshot, and must be possible after ransomware has filled history.
    if (!caller.superuser()) {
      SnapshotRules.requireSpace(state, row);
    }
    state.dependOnAllFiles(namespace);
    Snapshot snapshot =
        RestorePoints.createSnapshot(state, namespace, name, caller.principal(), nowNanos);
    return Outcome.done(snapshot.generation(), nowNanos, snapshot.lastInode());
  }
}
