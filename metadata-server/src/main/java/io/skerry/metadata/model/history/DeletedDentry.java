package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// Indexes a [DeletedDirectory] by its former parent and name.
public record DeletedDentry(int namespace, long parent, Name name, InodeId child) implements Row {
  public static RowRange<DeletedDentry> of(int namespace, long parent) {
    return new KeyBytes().int32(namespace).int64(parent).range(Table.DELETED_DENTRY);
  }

  /// Returns the range of the directories that had this name, most recently created first.
  public static RowRange<DeletedDentry> of(int namespace, long parent, Name name) {
    return prefix(namespace, parent, name).range(Table.DELETED_DENTRY);
  }

  @Override
  public RowKey<DeletedDentry> key() {
    return prefix(namespace, parent, name).int64(~child.value()).key(Table.DELETED_DENTRY);
  }

  public RowKey<DeletedDirectory> childKey() {
    return DeletedDirectory.key(namespace, child);
  }

  private static KeyBytes prefix(int namespace, long parent, Name name) {
    return new KeyBytes().int32(namespace).int64(parent).raw(name.utf8()).int8(0);
  }
}
