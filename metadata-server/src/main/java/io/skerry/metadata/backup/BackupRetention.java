package io.skerry.metadata.backup;

import java.time.Duration;

/// Limits on how long the cluster retains file data for a backup.
public final class BackupRetention {
  /// Time allowed for completing a backup, after which its client is presumed dead.
  public static final Duration INCOMPLETE = Duration.ofDays(1);

  /// Default retention of a completed backup.
  public static final Duration COMPLETE = Duration.ofDays(30);

  public static final Duration MAX = Duration.ofDays(3_650);

  private BackupRetention() {}
}
