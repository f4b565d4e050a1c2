package io.skerry.transfer.restore;

import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;

/// Receives the results of a restore. Called from several threads; paths are live paths.
public interface RestoreListener {
  /// What was done, or would be done in a dry run.
  enum Action {
    CREATE,
    /// The data or the whole entry is replaced.
    REPLACE,
    /// Only attributes change.
    UPDATE,
    DELETE,
    UNCHANGED
  }

  /// Called once the safety snapshot exists, before the first change. Not called in a dry run.
  void started(SnapshotStatus safety);

  /// Called when an entry is complete. A directory follows its entries.
  void completed(Action action, String path);

  /// Called for an entry that stays private although it was not in the snapshot.
  default void keptPrivate(String path) {}

  /// Called for an entry that is kept because it changed after the safety snapshot.
  void conflict(String path);

  /// Called for an entry that could not be restored, or only in part. The restore continues.
  void failed(String path, SkerryException cause);
}
