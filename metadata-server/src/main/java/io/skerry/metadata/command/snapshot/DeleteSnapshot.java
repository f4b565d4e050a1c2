package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;

/// Deletes an unlocked snapshot. Outcome: its generation.
public record DeleteSnapshot(Caller caller, int namespace, Name name)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Snapshot snapshot = SnapshotRules.requireMayChange(state, caller, namespace, name);
    RestorePoints.delete(state, snapshot);
    return Outcome.done(snapshot.generation());
  }
}
