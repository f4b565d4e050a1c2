package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Records whether a complete backup is damaged, in which case `health` does not count on it.
public record RecordBackupCheck(long id, boolean damaged) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Backup.Phase phase = damaged ? Backup.Phase.DAMAGED : Backup.Phase.COMPLETE;
    state
        .get(Backup.key(id))
        .filter(backup -> backup.complete() && backup.phase() != phase)
        .ifPresent(backup -> state.put(backup.withPhase(phase)));
    return Outcome.done();
  }
}
