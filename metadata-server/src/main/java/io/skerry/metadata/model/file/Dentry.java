package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// A directory entry. Keyed by parent inode and name, so renaming a directory does not touch its
/// descendants.
public record Dentry(int namespace, InodeId parent, Name name, InodeId child, FileType type)
    implements Row {

  public static RowKey<Dentry> key(int namespace, InodeId parent, Name name) {
    byte[] text = name.utf8();
    KeyBytes key = new KeyBytes(Integer.BYTES + Long.BYTES + text.length);
    return key.inode(namespace, parent).raw(text).key(Table.DENTRY);
  }

  /// Returns the range of a directory's entries, in byte order of their names.
  public static RowRange<Dentry> of(int namespace, InodeId parent) {
    return new KeyBytes().inode(namespace, parent).range(Table.DENTRY);
  }

  /// Returns the range of a directory's entries starting at `name`.
  public static RowRange<Dentry> from(int namespace, InodeId parent, Name name) {
    return new RowRange<>(
        Table.DENTRY, of(namespace, parent).prefix(), key(namespace, parent, name).bytes());
  }

  /// Returns the range of a directory's entries after `last`, or all of them if it is empty.
  public static RowRange<Dentry> after(int namespace, InodeId parent, Optional<Name> last) {
    RowRange<Dentry> all = of(namespace, parent);
    return last.isEmpty() ? all : all.after(key(namespace, parent, last.get()));
  }

  @Override
  public RowKey<Dentry> key() {
    return key(namespace, parent, name);
  }

  /// Returns the key of the inode that this entry refers to.
  public RowKey<Inode> childKey() {
    return Inode.key(namespace, child);
  }
}
