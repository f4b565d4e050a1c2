package io.skerry.client.admin;

import java.time.Duration;
import java.util.Optional;

/// When the metadata service takes backups, and where it writes them.
///
/// @param every the interval, in whole seconds; at most 31 days
/// @param keep the number of scheduled backups to keep, from 1 to 90
/// @param store the external store for backups of metadata and file data; if empty, only metadata
///   is written, to the server's `backupDir`
public record BackupSchedule(Duration every, int keep, Optional<String> store) {
  /// No scheduled backups.
  public static final BackupSchedule OFF = new BackupSchedule(Duration.ZERO, 0);

  private static final BackupSchedule INITIAL = new BackupSchedule(Duration.ofDays(1), 7);

  /// Creates a schedule of metadata backups.
  public BackupSchedule(Duration every, int keep) {
    this(every, keep, Optional.empty());
  }

  /// Returns an enabled schedule with these changes. [#OFF] starts from seven daily backups.
  public BackupSchedule with(
      Optional<Duration> newEvery, Optional<Integer> newKeep, Optional<String> newStore) {
    BackupSchedule base = equals(OFF) ? INITIAL : this;
    return new BackupSchedule(
        newEvery.orElse(base.every), newKeep.orElse(base.keep), newStore.or(base::store));
  }
}
