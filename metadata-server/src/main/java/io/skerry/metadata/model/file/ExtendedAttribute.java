package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// An extended attribute (xattr) of an inode.
///
/// @param name the full name, including the `user.` prefix
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
public record ExtendedAttribute(int namespace, InodeId inode, String name, byte[] value)
    implements Row {

  public static RowKey<ExtendedAttribute> key(int namespace, InodeId inode, String name) {
    return new KeyBytes()
        .inode(namespace, inode)
        .raw(name.getBytes(StandardCharsets.UTF_8))
        .key(Table.EXTENDED_ATTRIBUTE);
  }

  /// Returns the range of an inode's attributes, in byte order of their names.
  public static RowRange<ExtendedAttribute> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.EXTENDED_ATTRIBUTE);
  }

  @Override
  public RowKey<ExtendedAttribute> key() {
    return key(namespace, inode, name);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ExtendedAttribute a
        && namespace == a.namespace
        && inode.equals(a.inode)
        && name.equals(a.name)
        && Arrays.equals(value, a.value);
  }

  @Override
  public int hashCode() {
    return 31 * inode.hashCode() + name.hashCode();
  }

  @Override
  public String toString() {
    return "ExtendedAttribute[" + inode + " " + name + ", bytes " + value.length + "]";
  }
}
