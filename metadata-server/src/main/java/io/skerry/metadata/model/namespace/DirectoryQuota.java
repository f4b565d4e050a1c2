package io.skerry.metadata.model.namespace;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.soabase.recordbuilder.core.RecordBuilder;

/// The limits and usage of a directory tree. Every inode references its nearest quota directory,
/// which may be the inode itself. The row exists until no usage is charged to it.
///
/// @param outer the enclosing quota directory, which is charged for this usage too; 0 if none
/// @param limits the limits, where 0 means unlimited
/// @param bytes logical data size, excluding holes
/// @param inodes inodes of all types, including the directory itself
/// @param trashCursor no trash entry up to this sequence number is charged to the quota
/// @param versionBytes the bytes of file versions, which count toward the limit beside `bytes`
@RecordBuilder
public record DirectoryQuota(
    int namespace,
    InodeId directory,
    long outer,
    Namespace.Quota limits,
    long bytes,
    long inodes,
    long trashCursor,
    long versionBytes)
    implements Row, DirectoryQuotaBuilder.With {

  /// Creates a quota without usage.
  public static DirectoryQuota of(
      int namespace, InodeId directory, long outer, Namespace.Quota limits) {
    return new DirectoryQuota(namespace, directory, outer, limits, 0, 0, 0, 0);
  }

  public static RowKey<DirectoryQuota> key(int namespace, InodeId directory) {
    return new KeyBytes().inode(namespace, directory).key(Table.DIRECTORY_QUOTA);
  }

  @Override
  public RowKey<DirectoryQuota> key() {
    return key(namespace, directory);
  }

  /// Returns a copy with the usage adjusted. The deltas may be negative.
  public DirectoryQuota plus(long bytesDelta, long inodesDelta) {
    return with().bytes(bytes + bytesDelta).inodes(inodes + inodesDelta).build();
  }
}
