package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// The latest re-encryption of a namespace. The row outlives its completion, because a restore from
/// history can bring back data under an old key.
///
/// @param lastOldKey file keys up to this ID are old
/// @param unscanned the inodes that the initial scan has yet to visit
/// @param totalBytes the namespace's usage at the start
/// @param pendingFiles number of [PendingReencryption] rows
/// @param lastBackup the newest backup that existed when a chunk under an old key was last deleted
public record Reencryption(
    int namespace,
    long lastOldKey,
    long startedMillis,
    Unscanned unscanned,
    long totalBytes,
    long rewrittenBytes,
    long pendingFiles,
    long lastBackup)
    implements Row {
  /// The inode numbers in `(after, last]`.
  public record Unscanned(long after, long last) {}

  public static RowKey<Reencryption> key(int namespace) {
    return new KeyBytes().int32(namespace).key(Table.REENCRYPTION);
  }

  @Override
  public RowKey<Reencryption> key() {
    return key(namespace);
  }

  public static RowRange<Reencryption> all() {
    return RowRange.all(Table.REENCRYPTION);
  }

  /// @param fileKey a key ID, or 0 for none
  public boolean isOld(long fileKey) {
    return fileKey > 0 && fileKey <= lastOldKey;
  }

  public boolean isScanning() {
    return unscanned.after() < unscanned.last();
  }

  /// Returns whether no current file has data under an old key or accepts any.
  public boolean isComplete() {
    return !isScanning() && pendingFiles == 0;
  }

  public Reencryption scannedThrough(long inode) {
    return with(new Unscanned(inode, unscanned.last()), rewrittenBytes, pendingFiles, lastBackup);
  }

  public Reencryption plusRewritten(long bytes) {
    return with(unscanned, rewrittenBytes + bytes, pendingFiles, lastBackup);
  }

  public Reencryption plusPending(int files) {
    return with(unscanned, rewrittenBytes, pendingFiles + files, lastBackup);
  }

  public Reencryption withLastBackup(long backup) {
    return with(unscanned, rewrittenBytes, pendingFiles, backup);
  }

  private Reencryption with(Unscanned inodes, long bytes, long files, long backup) {
    return new Reencryption(
        namespace, lastOldKey, startedMillis, inodes, totalBytes, bytes, files, backup);
  }
}
