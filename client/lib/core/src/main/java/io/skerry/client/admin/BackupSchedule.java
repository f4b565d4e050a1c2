package io.skerry.client.admin;

import java.time.Duration;

/// When the metadata service writes backups to its `backupDir`.
///
/// @param every the interval, in whole seconds; at most 31 days
/// @param keep the number of scheduled backups to keep, from 1 to 90
public record BackupSchedule(Duration every, int keep) {
  /// No scheduled backups.
  public static final BackupSchedule OFF = new BackupSchedule(Duration.ZERO, 0);
}
