package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Metadata backups. File data stays on the storage nodes; a backup contains its locations and its
/// keys, wrapped by the master key. Queries require the operator or admin role, and everything else
/// the admin role. Thread-safe.
public interface Backups {
  /// Writes an online backup with a consistent snapshot of each metadata group. The file is
  /// encrypted: without the master key, it reveals only its size and the cluster name.
  ///
  /// Storage nodes retain the data that the backup references until it is released or expires.
  ///
  /// @param file created or replaced atomically once the backup is complete and synced
  /// @param retention how long to retain the data, at most ten years; zero for 30 days
  /// @throws IOException if a request fails or the file cannot be written
  /// @throws IllegalArgumentException if `retention` is out of range
  BackupStatus create(Path file, Duration retention) throws IOException;

  /// Like [#create(Path, Duration)], but writes to a stream, which it flushes and leaves open. The
  /// backup passes through a temporary file, because a failover restarts the download. If the
  /// stream fails, the backup is released.
  default Streamed create(OutputStream out, Duration retention) throws IOException {
    Path temporary = Files.createTempFile("skerry-backup", null);
    try {
      BackupStatus backup = create(temporary, retention);
      try {
        long bytes = Files.copy(temporary, out);
        out.flush();
        return new Streamed(backup, bytes);
      } catch (IOException e) {
        release(backup.id());
        throw e;
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// A backup that was written to a stream, and its size in bytes.
  record Streamed(BackupStatus backup, long bytes) {}

  /// Returns the backups for which data is retained, oldest first.
  List<BackupStatus> list() throws SkerryException;

  /// Returns the bytes of deleted data retained for backups, before replication.
  long retainedBytes() throws SkerryException;

  /// Stops retaining data for a backup. Files changed or deleted since the backup can then no
  /// longer be restored from it.
  void release(long id) throws SkerryException;

  /// Returns the schedule, or [BackupSchedule#OFF].
  BackupSchedule schedule() throws SkerryException;

  /// Replaces the schedule. Surplus backups are released when the next scheduled one is complete.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if a value is out of range
  void setSchedule(BackupSchedule schedule) throws SkerryException;

  /// Confirms a restore. The cluster takes over its external stores from the original, and then
  /// deletes the data that was written after the backup and the backups that [#list] does not show.
  ///
  /// @throws SkerryException if the cluster was not restored, or a store is unavailable or
  ///   read-only; nothing is deleted then
  void finalizeRestore() throws SkerryException;
}
