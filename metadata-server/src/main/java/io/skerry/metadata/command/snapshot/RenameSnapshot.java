package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;

/// Renames a snapshot, which makes a scheduled one manual. A locked snapshot keeps its name, so
/// that no other can be substituted for it. Outcome: its generation.
public record RenameSnapshot(Caller caller, int namespace, Name name, Name target)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Snapshot snapshot = SnapshotRules.requireMayChange(state, caller, namespace, name);
    if (!target.equals(name)) {
      SnapshotRules.requireUnreserved(caller, target);
      SnapshotRules.requireAvailable(state, namespace, target);
      RestorePoints.update(state, snapshot.withName(target).withSchedule(""));
    }
    return Outcome.done(snapshot.generation());
  }
}
