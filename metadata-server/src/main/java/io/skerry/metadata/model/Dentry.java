package io.skerry.metadata.model;

import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A directory entry. Keyed by parent inode and name, so renaming a directory does not touch its
/// descendants.
public record Dentry(int namespace, InodeId parent, Name name, InodeId child, FileType type)
    implements Row {

  public static RowKey<Dentry> key(int namespace, InodeId parent, Name name) {
    byte[] text = name.utf8();
    KeyBytes key = new KeyBytes(Integer.BYTES + Long.BYTES + text.length);
    return new RowKey<>(Table.DENTRY, key.int32(namespace).int64(parent.value()).raw(text).build());
  }

  /// Returns the range of a directory's entries, in byte order of their names.
  public static RowRange<Dentry> of(int namespace, InodeId parent) {
    return RowRange.all(
        Table.DENTRY, new KeyBytes().int32(namespace).int64(parent.value()).build());
  }

  /// Returns the range of a directory's entries starting at `name`.
  public static RowRange<Dentry> from(int namespace, InodeId parent, Name name) {
    return new RowRange<>(
        Table.DENTRY, of(namespace, parent).prefix(), key(namespace, parent, name).bytes());
  }

  @Override
  public RowKey<Dentry> key() {
    return key(namespace, parent, name);
  }
}
