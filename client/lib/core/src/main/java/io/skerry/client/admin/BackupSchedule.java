package io.skerry.client.admin;

import java.time.Duration;
import java.util.Optional;

/// When the metadata service writes backups to its `backupDir`.
///
/// @param every the interval, in whole seconds; at most 31 days
/// @param keep the number of scheduled backups to keep, from 1 to 90
public record BackupSchedule(Duration every, int keep) {
  /// No scheduled backups.
  public static final BackupSchedule OFF = new BackupSchedule(Duration.ZERO, 0);

  private static final BackupSchedule INITIAL = new BackupSchedule(Duration.ofDays(1), 7);

  /// Returns an enabled schedule with these changes. [#OFF] starts from seven daily backups.
  public BackupSchedule with(Optional<Duration> newEvery, Optional<Integer> newKeep) {
    BackupSchedule base = equals(OFF) ? INITIAL : this;
    return new BackupSchedule(newEvery.orElse(base.every), newKeep.orElse(base.keep));
  }
}
