package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.SuccessorTracker;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Checks restore points, history rows and tombstones against their indexes, and counts their
/// references to chunks and ACLs.
final class HistoryChecks {
  /// History rows can contain extended attributes.
  private static final int LARGE_ROWS = 64;

  private final FsckContext context;
  private final CountReconciler reconciler;

  HistoryChecks(FsckContext context, CountReconciler reconciler) {
    this.context = context;
    this.reconciler = reconciler;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Snapshot>(RowRange.all(Table.SNAPSHOT), this::checkSnapshot),
        new TableScan<Mirror>(Mirror.all(), this::checkMirror),
        new TableScan<FileVersion>(
            RowRange.all(Table.FILE_VERSION),
            row -> checkRestorePoint(row, CheckedCount.FILE_VERSIONS, row.inode())),
        new TableScan<RestorePointIndex>(
            RowRange.all(Table.RESTORE_POINT_INDEX), this::checkRestorePointIndex),
        new TableScan<DeletedRestorePoint>(DeletedRestorePoint.all(), this::checkDeleted),
        new TableScan<HistoryRow>(
            RowRange.all(Table.HISTORY), LARGE_ROWS, this::checkRow, () -> {}),
        new TableScan<HistoryIndex>(RowRange.all(Table.HISTORY_INDEX), this::checkHistoryIndex),
        new TableScan<DeletedDirectory>(
            RowRange.all(Table.DELETED_DIRECTORY), this::checkDeletedDirectory),
        new TableScan<DeletedDentry>(RowRange.all(Table.DELETED_DENTRY), this::checkDeletedDentry),
        new TableScan<Successor>(RowRange.all(Table.SUCCESSOR), this::checkSuccessor),
        new TableScan<Tombstone>(RowRange.all(Table.TOMBSTONE), this::checkTombstone));
  }

  private void checkMirror(Mirror row) {
    String subject = "mirror " + row.name();
    List<String> names = row.snapshots().names();
    context.require(
        context.get(Namespace.key(row.namespace())).isPresent()
            && context.state().mirrors(row.namespace()).contains(row),
        subject,
        "cannot be found from its namespace");
    for (String name : names) {
      context.require(
          RestorePointLookup.snapshotByName(context.state(), row.namespace(), new Name(name))
              .isPresent(),
          subject,
          "lacks its snapshot " + name);
    }
    context.require(
        row.snapshots().recoveryPoint().stream().allMatch(it -> names.contains(it.snapshot())),
        subject,
        "does not retain its recovery point");
  }

  private void checkSnapshot(Snapshot row) {
    context.require(
        !row.schedule().equals(Mirror.SNAPSHOT_SCHEDULE)
            || context.state().mirrors(row.namespace()).stream()
                .anyMatch(it -> it.snapshots().names().contains(row.name().value())),
        describe(row.namespace(), row.generation()),
        "belongs to no mirror link");
    checkRestorePoint(row, CheckedCount.SNAPSHOTS, InodeId.ROOT);
    if (context.state().scan(Snapshot.of(row.namespace()), 1).contains(row)) {
      reconciler.addActual(CheckedCount.NEWEST_SNAPSHOT.of(row.namespace(), 0), row.generation());
    }
  }

  private void checkRestorePoint(RestorePoint row, CheckedCount count, InodeId top) {
    int namespace = row.namespace();
    String subject = describe(namespace, row.generation());
    reconciler.addActual(count.of(namespace, 0), 1);
    context.require(row.indexRows().stream().allMatch(this::exists), subject, "is not indexed");
    context.require(
        row.generation() <= context.state().counter(Counter.Kind.GENERATION, namespace),
        subject,
        "is ahead of the generation counter");
    context.require(
        new GenerationReader(context.state(), row).get(Inode.key(namespace, top)).isPresent(),
        subject,
        "has lost inode " + top);
  }

  private void checkRestorePointIndex(RestorePointIndex row) {
    context.require(
        context.get(row.target()).filter(point -> point.indexRows().contains(row)).isPresent(),
        row.key().toString(),
        "has no matching snapshot or file version");
  }

  private void checkDeleted(DeletedRestorePoint row) {
    reconciler.addActual(CheckedCount.DELETED_RESTORE_POINTS.of(row.namespace(), 0), 1);
    context.require(
        point(row.namespace(), row.generation()).isEmpty(),
        describe(row.namespace(), row.generation()),
        "is being reclaimed but was not deleted");
  }

  private void checkRow(HistoryRow row) {
    int namespace = row.namespace();
    String subject = row.original() + " at " + describe(namespace, row.generation());
    reconciler.addActual(CheckedCount.HISTORY_ROWS.of(namespace, 0), 1);
    context.require(exists(row.indexRow()), subject, "is not indexed");
    Optional<RestorePoint> point = point(namespace, row.generation());
    context.require(
        point.filter(it -> it.covers(HistoryRow.inodeOf(row.original()))).isPresent()
            || exists(new DeletedRestorePoint(namespace, row.generation())),
        subject,
        "belongs to no snapshot or file version");
    Row value = row.value().orElse(null);
    if (value instanceof Inode inode) {
      countAcls(inode);
    } else if (value instanceof Extent extent) {
      reconciler.addActual(CheckedCount.LIVE_BYTES.of(extent.chunk()), extent.length());
      reconciler.addActual(CheckedCount.HISTORY_REFERENCES.of(extent.chunk()), extent.length());
      context.require(
          context.isInsideChunk(extent), subject, "is not within chunk " + extent.chunk());
    } else if (value instanceof Dentry entry
        && point.isPresent()
        && point.get().canContain(entry)) {
      context.require(
          new GenerationReader(context.state(), point.get()).get(entry.childKey()).isPresent(),
          subject,
          "refers to inode " + entry.child() + ", which does not exist");
    }
  }

  private void checkHistoryIndex(HistoryIndex row) {
    context.require(
        context.get(row.historyKey()).isPresent(), row.key().toString(), "has no history row");
  }

  private void checkDeletedDirectory(DeletedDirectory row) {
    Inode last = row.last();
    countAcls(last.withExtras(last.extras().withDefaultAcl(0)));
    context.require(
        context.get(last.key()).filter(it -> it.links() > 0).isEmpty() && exists(row.dentry()),
        FsckContext.describeInode(last.namespace(), last.id()),
        "is recorded as a deleted directory, but is linked or not indexed");
  }

  private void checkDeletedDentry(DeletedDentry row) {
    context.require(
        context.get(row.childKey()).filter(it -> it.dentry().equals(row)).isPresent(),
        row.key().toString(),
        "has no matching deleted directory");
  }

  private void checkSuccessor(Successor row) {
    context.require(
        exists(row.counterpart())
            && SuccessorTracker.hasHistory(context.state(), row.namespace(), row.origin()),
        row.key().toString(),
        "is not indexed, or succeeds a name that has no history");
  }

  private void checkTombstone(Tombstone row) {
    Inode last = row.last();
    countAcls(last);
    context.require(
        context.get(last.key()).filter(it -> it.links() > 0).isEmpty()
            && !context.state().scan(HistoryRow.from(last.key(), 0), 1).isEmpty(),
        FsckContext.describeInode(last.namespace(), last.id()),
        "has a tombstone, but is linked or has no history");
  }

  private void countAcls(Inode inode) {
    for (long acl : List.of(inode.extras().acl(), inode.extras().defaultAcl())) {
      if (acl != 0) {
        reconciler.addActual(CheckedCount.ACL_REFERENCES.of(inode.namespace(), acl), 1);
      }
    }
  }

  private Optional<RestorePoint> point(int namespace, long generation) {
    return RestorePointLookup.find(context.state(), namespace, generation);
  }

  private boolean exists(Row row) {
    return context.get(row.key()).filter(row::equals).isPresent();
  }

  private static String describe(int namespace, long generation) {
    return "generation " + generation + " of namespace " + namespace;
  }
}
