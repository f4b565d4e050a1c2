package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Backups. A backup in an external store contains metadata and file data. A backup file contains
/// only metadata, and depends on the storage nodes. Both need the master key to be restored.
/// Queries require the operator or admin role, and everything else the admin role. Thread-safe.
public interface Backups {
  /// Starts a backup of all metadata and file data, including snapshots and versions. Only data
  /// that the store lacks is uploaded. The cluster continues the backup, through restarts and
  /// outages, until it is complete or released. If another manual backup to this store is still
  /// uploading, that one is returned, and includes everything committed before this call.
  ///
  /// @param retention how long to keep it once complete, at most ten years; zero until released.
  ///   The last complete backup does not expire.
  /// @throws SkerryException NOT_FOUND if there is no such store; NOT_PERMITTED if a namespace's
  ///   sites exclude the store, or a restore is not finalized
  /// @throws IllegalArgumentException if `retention` is out of range
  @Routed(CLUSTER)
  BackupStatus begin(String store, Duration retention) throws SkerryException;

  /// Waits until a backup is complete, or has had a [BackupStatus#problem] for `problemLimit`.
  ///
  /// @param onProgress called several times a second
  /// @return the last status
  /// @throws SkerryException NOT_FOUND if the backup is released
  @Routed(CLUSTER)
  BackupStatus await(long id, Duration problemLimit, Consumer<BackupStatus> onProgress)
      throws SkerryException;

  /// Has a metadata server read a backup from its store and check its metadata and file data. The
  /// cluster then repairs damaged file data, if it still has another copy.
  ///
  /// @param quick check only that the objects with file data exist and have the right size
  /// @param onProgress called several times a second
  /// @throws SkerryException NOT_FOUND if there is no such backup; INVALID_ARGUMENT if it is not a
  ///   complete backup in a store; UNAVAILABLE if the store cannot be read
  @Routed(CLUSTER)
  BackupVerification verify(long id, boolean quick, Consumer<BackupVerification> onProgress)
      throws SkerryException;

  /// Writes a metadata backup with a consistent snapshot of each metadata group. The file is
  /// encrypted: without the master key, it reveals only its size and the cluster name.
  ///
  /// Storage nodes retain the data that the backup references until it is released or expires.
  ///
  /// @param file created or replaced atomically once the backup is complete and synced
  /// @param retention how long to retain the data, at most ten years; zero for 30 days
  /// @throws IOException if a request fails or the file cannot be written
  /// @throws IllegalArgumentException if `retention` is out of range
  @Routed(CLUSTER)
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
  @Routed(CLUSTER)
  List<BackupStatus> list() throws SkerryException;

  /// Returns the bytes of deleted data retained for backups, before replication.
  @Routed(CLUSTER)
  long retainedBytes() throws SkerryException;

  /// Stops retaining data for a backup. Files changed or deleted since the backup can then no
  /// longer be restored from it. A backup in a store is deleted, or cancelled if it is unfinished.
  ///
  /// @throws SkerryException UNCONFIRMED if it is the last complete backup in a store
  @Routed(CLUSTER)
  void release(long id) throws SkerryException;

  /// Like [#release(long)].
  ///
  /// @param confirmed whether to delete even the last complete backup
  @Routed(CLUSTER)
  void release(long id, boolean confirmed) throws SkerryException;

  /// Returns the schedule, or [BackupSchedule#OFF].
  @Routed(CLUSTER)
  BackupSchedule schedule() throws SkerryException;

  /// Replaces the schedule. Surplus backups are released when the next scheduled one is complete.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if a value is out of range, or the schedule is
  ///   enabled and has no store
  @Routed(CLUSTER)
  void setSchedule(BackupSchedule schedule) throws SkerryException;

  /// Like [#setSchedule], for backups without file data in the server's `backupDir`.
  @Routed(CLUSTER)
  void setMetadataSchedule(Duration every, int keep) throws SkerryException;

  /// Confirms a restore. The cluster takes over its external stores from the original, and then
  /// deletes the data that was written after the backup and the backups that [#list] does not show.
  ///
  /// @throws SkerryException if the cluster was not restored, or a store is unavailable or
  ///   read-only; nothing is deleted then
  @Routed(CLUSTER)
  void finalizeRestore() throws SkerryException;

  /// Returns the IDs of the backups that [#finalizeRestore] would delete, by the name of their
  /// store.
  ///
  /// @throws SkerryException if a store is unavailable or read-only
  @Routed(CLUSTER)
  Map<String, List<Long>> backupsDeletedByFinalizing() throws SkerryException;
}
