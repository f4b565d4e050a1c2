package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Completes a backup whose manifest is in its external store. From then on, it retains packs but
/// no chunks. A scheduled backup also releases those that it supersedes.
public record CompleteStoreBackup(long nowMillis, long id) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Backup backup =
        state
            .get(Backup.key(id))
            .filter(it -> it.phase() == Backup.Phase.SCANNING)
            .orElseThrow(() -> notFound("Backup " + id + " was released or restarted"));
    long until = backup.expiresAtMillis();
    if (until != Backup.NEVER) {
      until += Math.max(0, nowMillis - backup.createdAtMillis());
    }
    CompleteBackup.complete(state, backup, until);
    if (backup.isStartedBySchedule()) {
      CompleteScheduledBackup.releaseSuperseded(state, backup);
    }
    return Outcome.done(id);
  }
}
