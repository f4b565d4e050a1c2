package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Releases the scheduled metadata backups that a failure or a leader change left incomplete.
public record ReleaseAbandonedBackups() implements Command {
  public static boolean appliesTo(Backup backup) {
    return backup.store() == 0 && !backup.complete() && backup.isStartedBySchedule();
  }

  @Override
  public Outcome execute(Overlay state) {
    state.scanAll(Backup.all()).stream()
        .filter(ReleaseAbandonedBackups::appliesTo)
        .forEach(backup -> state.delete(backup.key()));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
