package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.stream.Stream;

/// A restore point that covers one regular file.
///
/// @param names the names whose history includes it, in the order in which the file had them
/// @param createdNanos when the content became history
/// @param ancestors the distinct permissions of the directories that restricted access at that time
/// @param author the uid that wrote the content; retention counts each author separately
public record FileVersion(
    int namespace,
    InodeId inode,
    long generation,
    List<VersionName> names,
    long createdNanos,
    List<AccessControl> ancestors,
    int author)
    implements RestorePoint {
  public FileVersion {
    ancestors = List.copyOf(ancestors);
    names = List.copyOf(names);
  }

  public FileVersion withNames(List<VersionName> changed) {
    return new FileVersion(namespace, inode, generation, changed, createdNanos, ancestors, author);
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
    return Stream.concat(
            Stream.of(RestorePointIndex.version(namespace, generation)),
            names.stream()
                .flatMap(
                    name ->
                        Stream.of(
                            RestorePointIndex.versionName(this, name),
                            RestorePointIndex.versionAuthor(this, name))))
        .map(index -> new RestorePointIndex(index, key()))
        .toList();
  }
}
