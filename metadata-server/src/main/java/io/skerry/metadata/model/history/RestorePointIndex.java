package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;

/// An entry of a secondary index of snapshots or file versions.
///
/// @param target the key of the restore point
public record RestorePointIndex(
    RowKey<RestorePointIndex> key, RowKey<? extends RestorePoint> target) implements Row {
  private static final int SNAPSHOT_NAME = 1;
  private static final int SNAPSHOT_VIEW = 2;
  private static final int VERSION_GENERATION = 3;
  private static final int VERSION_NAME = 4;
  private static final int VERSION_AUTHOR = 5;
  private static final int PERMANENT_GENERATION = 6;
  private static final int OBJECT_VERSION = 7;
  private static final int VERSION_QUOTA = 8;

  public static RowKey<RestorePointIndex> snapshotName(int namespace, Name name) {
    return prefix(namespace, SNAPSHOT_NAME).raw(name.utf8()).key(Table.RESTORE_POINT_INDEX);
  }

  public static RowKey<RestorePointIndex> snapshotView(int namespace, int view) {
    return prefix(namespace, SNAPSHOT_VIEW).int32(view).key(Table.RESTORE_POINT_INDEX);
  }

  public static RowKey<RestorePointIndex> version(int namespace, long generation) {
    return prefix(namespace, VERSION_GENERATION).int64(generation).key(Table.RESTORE_POINT_INDEX);
  }

  public static RowKey<RestorePointIndex> versionName(FileVersion version, VersionName name) {
    return new KeyBytes()
        .raw(versions(version.namespace(), name.directory(), name.name()).prefix())
        .int64(~version.generation())
        .key(Table.RESTORE_POINT_INDEX);
  }

  public static RowKey<RestorePointIndex> permanentVersion(int namespace, long generation) {
    return prefix(namespace, PERMANENT_GENERATION).int64(generation).key(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of a namespace's permanent file versions, oldest first.
  public static RowRange<RestorePointIndex> permanentVersions(int namespace) {
    return prefix(namespace, PERMANENT_GENERATION).range(Table.RESTORE_POINT_INDEX);
  }

  static RowKey<RestorePointIndex> objectVersion(FileVersion version, VersionName name) {
    return objectPrefix(version.namespace(), name)
        .int64(~version.object().orElseThrow().sequence())
        .int64(~version.generation())
        .key(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of the permanent file versions in one directory, by name.
  public static RowRange<RestorePointIndex> objectVersions(int namespace, InodeId directory) {
    return prefix(namespace, OBJECT_VERSION)
        .int64(directory.value())
        .range(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of a name's permanent file versions with a sequence number up to `newest`,
  /// newest first.
  public static RowRange<RestorePointIndex> objectVersions(
      int namespace, VersionName name, long newest) {
    return new RowRange<>(
        Table.RESTORE_POINT_INDEX,
        objectPrefix(namespace, name).build(),
        objectPrefix(namespace, name).int64(~newest).build());
  }

  private static KeyBytes objectPrefix(int namespace, VersionName name) {
    return prefix(namespace, OBJECT_VERSION)
        .int64(name.directory().value())
        .raw(name.name().utf8())
        .int8(0);
  }

  /// Returns the range of a namespace's file versions that are not permanent, oldest first.
  public static RowRange<RestorePointIndex> versions(int namespace) {
    return prefix(namespace, VERSION_GENERATION).range(Table.RESTORE_POINT_INDEX);
  }

  public static RowKey<RestorePointIndex> versionAuthor(FileVersion version, VersionName name) {
    return new KeyBytes()
        .raw(byAuthor(version.namespace(), name, version.author()).prefix())
        .int64(~version.generation())
        .key(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of a namespace's file versions by name, then author, then newest first.
  public static RowRange<RestorePointIndex> byAuthor(int namespace) {
    return prefix(namespace, VERSION_AUTHOR).range(Table.RESTORE_POINT_INDEX);
  }

  public static RowRange<RestorePointIndex> byAuthor(int namespace, VersionName name) {
    return prefix(namespace, VERSION_AUTHOR)
        .int64(name.directory().value())
        .raw(name.name().utf8())
        .int8(0)
        .range(Table.RESTORE_POINT_INDEX);
  }

  public static RowRange<RestorePointIndex> byAuthor(int namespace, VersionName name, int author) {
    return new KeyBytes()
        .raw(byAuthor(namespace, name).prefix())
        .int32(author)
        .range(Table.RESTORE_POINT_INDEX);
  }

  static RowKey<RestorePointIndex> chargedVersion(FileVersion version, long quota) {
    return prefix(version.namespace(), VERSION_QUOTA)
        .int64(quota)
        .int64(version.generation())
        .key(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of the versions that count toward a quota and are not permanent, oldest
  /// first.
  public static RowRange<RestorePointIndex> byQuota(int namespace, long quota) {
    return prefix(namespace, VERSION_QUOTA).int64(quota).range(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the uid in an entry of [#byAuthor].
  public int toAuthor() {
    return (int)
        KeyBytes.read(key.bytes(), key.bytes().length - Long.BYTES - Integer.BYTES, Integer.BYTES);
  }

  /// Returns the name in an entry of an index by name.
  public VersionName toVersionName() {
    byte[] bytes = key.bytes();
    int start = Integer.BYTES + 1 + Long.BYTES;
    int length = 0;
    while (bytes[start + length] != 0) {
      length++;
    }
    return new VersionName(
        new InodeId(KeyBytes.read(bytes, start - Long.BYTES, Long.BYTES)),
        new Name(new String(bytes, start, length, StandardCharsets.UTF_8)));
  }

  /// Returns the range of the file versions in one directory, by name.
  public static RowRange<RestorePointIndex> versions(int namespace, InodeId directory) {
    return prefix(namespace, VERSION_NAME)
        .int64(directory.value())
        .range(Table.RESTORE_POINT_INDEX);
  }

  /// Returns the range of the file versions listed under a name, newest first.
  public static RowRange<RestorePointIndex> versions(int namespace, InodeId directory, Name name) {
    return prefix(namespace, VERSION_NAME)
        .int64(directory.value())
        .raw(name.utf8())
        .int8(0)
        .range(Table.RESTORE_POINT_INDEX);
  }

  private static KeyBytes prefix(int namespace, int index) {
    return new KeyBytes().int32(namespace).int8(index);
  }
}
