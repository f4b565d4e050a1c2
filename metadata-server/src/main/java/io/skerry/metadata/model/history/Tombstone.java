package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.InodeId;

/// The final permissions and location of a deleted or trashed inode that a restore point covers.
/// They continue to govern access to its history. The row is removed when the inode is linked again
/// or with the inode's last history row.
///
/// @param last the inode just before it lost its last name; its ACLs remain readable
public record Tombstone(Inode last) implements Row {
  public static RowKey<Tombstone> key(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).key(Table.TOMBSTONE);
  }

  @Override
  public RowKey<Tombstone> key() {
    return key(last.namespace(), last.id());
  }
}
