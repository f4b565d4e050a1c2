package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A back reference from an inode to one of its additional hard links. The primary link is stored
/// in the inode itself.
public record LinkName(int namespace, InodeId inode, InodeId parent, Name name) implements Row {
  public static LinkName of(Dentry entry) {
    return new LinkName(entry.namespace(), entry.child(), entry.parent(), entry.name());
  }

  /// Returns the range of a namespace's links other than the primary ones.
  public static RowRange<LinkName> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.LINK_NAME);
  }

  /// Returns the range of a file's links other than the primary one.
  public static RowRange<LinkName> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.LINK_NAME);
  }

  @Override
  public RowKey<LinkName> key() {
    return new KeyBytes()
        .inode(namespace, inode)
        .int64(parent.value())
        .raw(name.utf8())
        .key(Table.LINK_NAME);
  }
}
