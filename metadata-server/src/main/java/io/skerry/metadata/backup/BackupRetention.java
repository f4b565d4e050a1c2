package io.skerry.metadata.backup;

import java.time.Duration;

/// How long data is held for backups, so that nothing is held for ever.
public final class BackupRetention {
  /// From the beginning of a backup to its completion; then its reader has died.
  public static final Duration INCOMPLETE = Duration.ofDays(1);

  /// A backup, unless its maker says otherwise.
  public static final Duration COMPLETE = Duration.ofDays(30);

  public static final Duration MAX = Duration.ofDays(3_650);

  private BackupRetention() {}
}
