package io.skerry.metadata.model;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;

/// A restore point that covers one regular file.
///
/// @param directory the directory that contained the file as `name` at that time
/// @param createdNanos when the content became history
/// @param ancestors the distinct permissions of the directories that restricted access to that name
public record FileVersion(
    int namespace,
    InodeId inode,
    long generation,
    InodeId directory,
    Name name,
    long createdNanos,
    List<AccessControl> ancestors)
    implements RestorePoint {
  public FileVersion {
    ancestors = List.copyOf(ancestors);
  }

  public static RowKey<FileVersion> key(int namespace, InodeId inode, long generation) {
    return new KeyBytes().inode(namespace, inode).int64(~generation).key(Table.FILE_VERSION);
  }

  /// Returns the range of a file's versions, newest first.
  public static RowRange<FileVersion> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.FILE_VERSION);
  }

  @Override
  public RowKey<FileVersion> key() {
    return key(namespace, inode, generation);
  }

  @Override
  public boolean covers(long number) {
    return number == inode.value();
  }

  @Override
  public List<RestorePointIndex> indexRows() {
    return List.of(
        new RestorePointIndex(RestorePointIndex.version(namespace, generation), key()),
        new RestorePointIndex(RestorePointIndex.versionName(this), key()));
  }
}
