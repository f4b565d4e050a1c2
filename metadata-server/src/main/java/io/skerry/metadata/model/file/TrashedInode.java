package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A trash entry: an inode that lost its last link and is preserved until it is restored or
/// expires. Entries are numbered sequentially per namespace.
///
/// @param parent the directory it was deleted from, which may itself be in the trash
/// @param links for a directory, the link count to restore
/// @param uid the user that deleted it
/// @param generation the namespace's history generation at that time
public record TrashedInode(
    int namespace,
    long number,
    InodeId inode,
    InodeId parent,
    Name name,
    int links,
    int uid,
    long removedNanos,
    long generation)
    implements Row {

  public static RowKey<TrashedInode> key(int namespace, long number) {
    return new KeyBytes().int32(namespace).int64(number).key(Table.TRASH);
  }

  /// Returns the range of a namespace's trash entries after `number`, oldest first.
  public static RowRange<TrashedInode> after(int namespace, long number) {
    return new RowRange<>(
        Table.TRASH, new KeyBytes().int32(namespace).build(), key(namespace, number + 1).bytes());
  }

  @Override
  public RowKey<TrashedInode> key() {
    return key(namespace, number);
  }
}
