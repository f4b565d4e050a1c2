package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;

/// An unlinked inode whose rows, or whose subtree, are waiting to be purged in bounded steps.
public record DetachedInode(long sequence, int namespace, InodeId inode) implements Row {

  public static RowKey<DetachedInode> key(long sequence) {
    return new KeyBytes().int64(sequence).key(Table.DETACHED);
  }

  public static RowRange<DetachedInode> all() {
    return RowRange.all(Table.DETACHED);
  }

  /// Returns the range of detached inodes starting at `sequence`.
  public static RowRange<DetachedInode> from(long sequence) {
    return new RowRange<>(Table.DETACHED, new byte[0], key(sequence).bytes());
  }

  @Override
  public RowKey<DetachedInode> key() {
    return key(sequence);
  }
}
