package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.proto.types.InodeId;

/// Records where a file or directory went after it held a name that has history. Entries at that
/// location govern access to the history too. Removed with the last history of the name.
///
/// @param origin the name that has history
/// @param generation the newest restore point to which the row applies
/// @param isIndex whether this is the second copy of the row, which is keyed by location
public record Successor(
    int namespace,
    VersionName origin,
    VersionName location,
    long generation,
    Holder holder,
    boolean isIndex)
    implements Row {
  /// The most rows per origin. At this number, only owners can read the affected history.
  public static final int MAX_PER_ORIGIN = 32;

  private static final int BY_ORIGIN = 0;
  private static final int FILE_INDEX = 1;
  private static final int DIRECTORY_INDEX = 2;

  /// Deleted directories have no name while they are purged, so they are indexed by inode.
  private static final long NO_DIRECTORY = 0;

  /// One user's last entry at the location. Other users' entries never overwrite it.
  ///
  /// @param deleted whether it was deleted there, so that `access` is final
  public record Holder(InodeId id, boolean isDirectory, AccessControl access, boolean deleted) {
    public int uid() {
      return access.ownership().uid();
    }
  }

  public static RowRange<Successor> of(int namespace, VersionName origin) {
    return append(prefix(namespace, BY_ORIGIN), origin).range(Table.SUCCESSOR);
  }

  /// Returns the range of the index rows at a location.
  public static RowRange<Successor> at(int namespace, VersionName location, boolean isDirectory) {
    return append(prefix(namespace, index(isDirectory)), location).range(Table.SUCCESSOR);
  }

  /// Returns the range of the index rows of all directories.
  public static RowRange<Successor> directories(int namespace) {
    return prefix(namespace, DIRECTORY_INDEX).range(Table.SUCCESSOR);
  }

  /// Returns the range of the index rows of a deleted directory.
  public static RowRange<Successor> ofDeleted(int namespace, InodeId directory) {
    return deletedPrefix(namespace, directory).range(Table.SUCCESSOR);
  }

  /// Returns the other copy of this row.
  public Successor counterpart() {
    return new Successor(namespace, origin, location, generation, holder, !isIndex);
  }

  @Override
  public RowKey<Successor> key() {
    int index = index(holder.isDirectory());
    KeyBytes start =
        holder.isDirectory() && holder.deleted()
            ? deletedPrefix(namespace, holder.id())
            : prefix(namespace, index);
    KeyBytes names =
        isIndex
            ? append(append(start, location), origin)
            : append(append(prefix(namespace, BY_ORIGIN), origin), location);
    return names.int8(index).int32(holder.uid()).key(Table.SUCCESSOR);
  }

  private static KeyBytes deletedPrefix(int namespace, InodeId directory) {
    return prefix(namespace, DIRECTORY_INDEX).int64(NO_DIRECTORY).int64(directory.value());
  }

  private static int index(boolean isDirectory) {
    return isDirectory ? DIRECTORY_INDEX : FILE_INDEX;
  }

  private static KeyBytes prefix(int namespace, int index) {
    return new KeyBytes().int32(namespace).int8(index);
  }

  private static KeyBytes append(KeyBytes key, VersionName name) {
    return key.int64(name.directory().value()).raw(name.name().utf8()).int8(0);
  }
}
