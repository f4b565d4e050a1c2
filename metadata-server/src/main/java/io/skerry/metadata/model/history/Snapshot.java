package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Name;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// A restore point that covers a whole namespace.
///
/// @param view the [InodeId#view] under which its inodes are addressed
/// @param creator the principal that created it
/// @param lockedUntilMillis the time before which it cannot be deleted; 0 if it is not locked
/// @param schedule the schedule that created it; empty if a user did
/// @param lastInode the highest inode number issued or reserved before it was created
/// @param links the IDs of the mirror links that have copied it, from or to this side. While this
///   side is their replica, they delete it with its counterpart.
@RecordBuilder
public record Snapshot(
    int namespace,
    long generation,
    int view,
    Name name,
    long createdNanos,
    String creator,
    long lockedUntilMillis,
    String schedule,
    long lastInode,
    List<String> links)
    implements RestorePoint, SnapshotBuilder.With {
  public Snapshot {
    links = List.copyOf(links);
  }

  public static RowKey<Snapshot> key(int namespace, long generation) {
    return new KeyBytes().int32(namespace).int64(~generation).key(Table.SNAPSHOT);
  }

  /// Returns the range of a namespace's snapshots, newest first.
  public static RowRange<Snapshot> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.SNAPSHOT);
  }

  @Override
  public RowKey<Snapshot> key() {
    return key(namespace, generation);
  }

  @Override
  public boolean covers(long inode) {
    return inode <= lastInode;
  }

  @Override
  public List<RestorePointIndex> indexRows() {
    return List.of(
        new RestorePointIndex(RestorePointIndex.snapshotName(namespace, name), key()),
        new RestorePointIndex(RestorePointIndex.snapshotView(namespace, view), key()));
  }

  /// Returns whether it has a lock that the leader has not released yet.
  public boolean isLocked() {
    return lockedUntilMillis != 0;
  }

  public Snapshot withLockedUntil(long millis) {
    return withLockedUntilMillis(millis);
  }
}
