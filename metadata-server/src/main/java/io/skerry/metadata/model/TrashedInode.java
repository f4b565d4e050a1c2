package io.skerry.metadata.model;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// Something that has lost its last name and stays as it was until it is restored or its time is
/// over. Numbered in the order in which things came into the trash of their namespace.
///
/// @param parent the directory that it was removed from, which may itself be in the trash by now
/// @param links of a directory, what its inode shall say again when it is restored
/// @param uid who removed it
public record TrashedInode(
    int namespace,
    long number,
    InodeId inode,
    InodeId parent,
    Name name,
    int links,
    int uid,
    long removedNanos)
    implements Row {

  public static RowKey<TrashedInode> key(int namespace, long number) {
    return new RowKey<>(Table.TRASH, new KeyBytes().int32(namespace).int64(number).done());
  }

  /// What came into the trash of a namespace behind this number, oldest first.
  public static RowRange<TrashedInode> after(int namespace, long number) {
    return new RowRange<>(
        Table.TRASH, new KeyBytes().int32(namespace).done(), key(namespace, number + 1).bytes());
  }

  @Override
  public RowKey<TrashedInode> key() {
    return key(namespace, number);
  }
}
