package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.InodeId;

/// A file that may still depend on a key that its namespace's [Reencryption] replaces.
///
/// @param offset no extent that starts before this byte offset uses an old key
/// @param failure the error of a worker since `offset` last advanced; empty if there was none
public record PendingReencryption(int namespace, InodeId inode, long offset, String failure)
    implements Row {
  /// The offset of a file that has no data left to rewrite.
  public static final long END = Long.MAX_VALUE;

  public static RowKey<PendingReencryption> key(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).key(Table.PENDING_REENCRYPTION);
  }

  @Override
  public RowKey<PendingReencryption> key() {
    return key(namespace, inode);
  }

  public static RowRange<PendingReencryption> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.PENDING_REENCRYPTION);
  }

  public RowKey<Inode> inodeKey() {
    return Inode.key(namespace, inode);
  }
}
