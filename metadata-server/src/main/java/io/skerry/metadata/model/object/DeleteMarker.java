package io.skerry.metadata.model.object;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.proto.types.InodeId;

/// Records that an S3 client deleted a key in a versioned directory.
///
/// @param uid the user that deleted it
public record DeleteMarker(
    int namespace, VersionName name, ObjectVersion version, int uid, long createdNanos)
    implements Row {
  /// Returns the range of a directory's markers, by name.
  public static RowRange<DeleteMarker> of(int namespace, InodeId directory) {
    return new KeyBytes().inode(namespace, directory).range(Table.DELETE_MARKER);
  }

  /// Returns the range of a name's markers with a sequence number up to `newest`, newest first.
  public static RowRange<DeleteMarker> of(int namespace, VersionName name, long newest) {
    return new RowRange<>(
        Table.DELETE_MARKER,
        prefix(namespace, name).build(),
        prefix(namespace, name).int64(~newest).build());
  }

  @Override
  public RowKey<DeleteMarker> key() {
    return prefix(namespace, name).int64(~version.sequence()).key(Table.DELETE_MARKER);
  }

  private static KeyBytes prefix(int namespace, VersionName name) {
    return new KeyBytes().inode(namespace, name.directory()).raw(name.name().utf8()).int8(0);
  }
}
