package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Backups of the metadata, for administrators. Contents stay on the storage nodes: a backup says
/// where they are and has the keys to them, wrapped by the cluster's master key.
public interface Backups {
  /// Writes a backup of all metadata while the cluster goes on. It shows every metadata group as of
  /// one moment and is sealed: who does not have the master key learns its size and the cluster's
  /// name.
  ///
  /// From now on storage nodes keep what the backup knows, even if it is deleted, until the backup
  /// is released or its time is over.
  ///
  /// @param file appears when the backup is complete and on the disk; takes the place of another
  /// @param keep how long data is held for it, ten years at most; zero: 30 days
  BackupStatus create(Path file, Duration keep) throws IOException;

  /// Backups that data is held for, oldest first.
  List<BackupStatus> list() throws SkerryException;

  /// Bytes of deleted data that are held for backups, each copy counted once.
  long heldBytes() throws SkerryException;

  /// Holds nothing for a backup any more. Its file is of little use afterwards.
  void release(long id) throws SkerryException;

  /// Says that a restored cluster is as it should be: what was written after its backup, and is on
  /// the storage nodes still, may be deleted.
  void acceptRestored() throws SkerryException;
}
