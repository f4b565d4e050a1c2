package io.skerry.metadata.model.history;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;

/// A name in a live or deleted directory under which file versions are listed.
public record VersionName(InodeId directory, Name name) {
  public static VersionName of(Dentry entry) {
    return new VersionName(entry.parent(), entry.name());
  }

  /// Returns the name in a key of the dentry table.
  public static VersionName of(RowKey<?> key) {
    byte[] bytes = key.bytes();
    int start = Integer.BYTES + Long.BYTES;
    return new VersionName(
        new InodeId(HistoryRow.inodeOf(key)),
        new Name(new String(bytes, start, bytes.length - start, StandardCharsets.UTF_8)));
  }

  /// Returns the primary link of a linked file.
  public static VersionName of(Inode file) {
    return new VersionName(new InodeId(file.parent()), new Name(file.extras().name()));
  }

  public RowKey<Dentry> dentryKey(int namespace) {
    return Dentry.key(namespace, directory, name);
  }

  /// Returns the range of this name's versions, newest first.
  public RowRange<RestorePointIndex> versions(int namespace) {
    return RestorePointIndex.versions(namespace, directory, name);
  }
}
