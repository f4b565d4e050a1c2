package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.BackupSites;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.time.Duration;

/// Sets the backup schedule, or removes it if all values are 0. Releases no complete backup, but
/// cancels a scheduled backup to a store that the schedule no longer names.
///
/// @param store ID of an external store; 0 for backups that contain only metadata
public record SetBackupSchedule(Caller caller, long intervalSeconds, int keep, int store)
    implements ClientCommand.Administration {
  /// Leaves part of the limit for manual backups.
  private static final int MAX_KEEP = BeginBackup.MAX_BACKUPS - 10;

  private static final Duration MAX_INTERVAL = Duration.ofDays(31);

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (intervalSeconds != 0 || keep != 0 || store != 0) {
      if (intervalSeconds < 1 || intervalSeconds > MAX_INTERVAL.toSeconds()) {
        throw invalid(
            "The backup interval must be positive and at most " + MAX_INTERVAL.toDays() + " days");
      }
      if (keep < 1 || keep > MAX_KEEP) {
        throw invalid("The number of backups to keep must be between 1 and " + MAX_KEEP);
      }
    }
    if (store != 0) {
      BackupSites.requireAllPermit(state, store);
    }
    for (Backup backup : state.scanAll(Backup.all())) {
      if (backup.isUnfinishedInStore() && backup.isStartedBySchedule() && backup.store() != store) {
        state.delete(backup.key());
        MapVersions.bump(state);
      }
    }
    state.put(new Counter(Counter.Kind.BACKUP_STORE, 0, store));
    state.put(new Counter(Counter.Kind.BACKUP_INTERVAL, 0, intervalSeconds));
    state.put(new Counter(Counter.Kind.BACKUP_KEEP, 0, keep));
    return Outcome.done();
  }
}
