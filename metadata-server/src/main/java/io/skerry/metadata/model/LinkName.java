package io.skerry.metadata.model;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A back reference from an inode to one of its additional hard links. The primary link is stored
/// in the inode itself.
public record LinkName(int namespace, InodeId inode, InodeId parent, Name name) implements Row {
  public static LinkName of(Dentry entry) {
    return new LinkName(entry.namespace(), entry.child(), entry.parent(), entry.name());
  }

  /// Returns the range of a file's links other than the primary one.
  public static RowRange<LinkName> of(int namespace, InodeId inode) {
    return RowRange.all(
        Table.LINK_NAME, new KeyBytes().int32(namespace).int64(inode.value()).build());
  }

  @Override
  public RowKey<LinkName> key() {
    return new RowKey<>(
        Table.LINK_NAME,
        new KeyBytes()
            .int32(namespace)
            .int64(inode.value())
            .int64(parent.value())
            .raw(name.utf8())
            .build());
  }
}
