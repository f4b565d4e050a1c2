package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Preserves the previous value of each row that a command changes for the first time since the
/// newest restore point that covers it. The cost does not depend on the number of restore points.
public final class HistoryCapture {
  private final Overlay overlay;
  private final StateReader before;
  private final Coverage coverage;
  private final int namespace;
  private final long lastInode;

  private HistoryCapture(Overlay overlay, StateReader before, int namespace) {
    this.overlay = overlay;
    this.before = before;
    this.namespace = namespace;
    this.coverage = Coverage.of(overlay, namespace);
    this.lastInode = before.counter(Counter.Kind.INODE, namespace);
  }

  /// Adds history rows and tombstones to a command's changes.
  ///
  /// @param overlay the command's final changes, before [Overlay#runDeferred]
  /// @param before the state before the command
  /// @throws IllegalStateException if the command changed a row of an inode that is not live
  public static void apply(Overlay overlay, StateReader before) {
    int namespace = -1;
    HistoryCapture capture = null;
    for (RowKey<?> key : changedKeys(overlay)) {
      if (HistoryRow.inodeOf(key) > InodeId.MAX_NUMBER) {
        throw new IllegalStateException("attempt to change history at " + key);
      }
      if (HistoryRow.namespaceOf(key) != namespace) {
        namespace = HistoryRow.namespaceOf(key);
        boolean hasHistory = overlay.counter(Counter.Kind.GENERATION, namespace) > 0;
        capture = hasHistory ? new HistoryCapture(overlay, before, namespace) : null;
      }
      if (capture != null) {
        capture.capture(key);
      }
    }
  }

  private static List<RowKey<?>> changedKeys(Overlay overlay) {
    List<RowKey<?>> keys = new ArrayList<>();
    for (RowKey<?> key : overlay.keys()) {
      if (key.table().hasHistory()) {
        keys.add(key);
      }
    }
    return keys;
  }

  private void capture(RowKey<?> key) {
    long owner = HistoryRow.inodeOf(key);
    if (owner > lastInode) {
      return; // created by this command
    }
    Optional<Row> previous = before.get(key).map(Row.class::cast);
    Optional<Row> current = overlay.get(key).map(Row.class::cast);
    Optional<RestorePoint> point;
    if (previous.orElse(null) instanceof Inode inode) {
      point = inode.isDirectory() ? coverage.newestSnapshot(owner) : coverage.newest(key);
      int links = current.map(it -> ((Inode) it).links()).orElse(0);
      if (inode.links() == 0 && links > 0) {
        HistoryTables.deleteTombstone(overlay, inode);
      } else if (inode.links() > 0 && links == 0 && point.isPresent()) {
        HistoryTables.insertTombstone(overlay, inode);
      }
    } else {
      point = coverage.newest(key);
    }
    point.ifPresent(it ->
        capture(
            key, it.generation(), previous.filter(it::canContain), current.filter(it::canContain)));
  }

  private void capture(
      RowKey<?> key, long generation, Optional<Row> previous, Optional<Row> current) {
    if (!differs(previous, current)) {
      return;
    }
    Optional<HistoryRow> captured = overlay.get(HistoryRow.key(key, generation));
    if (captured.isEmpty()) {
      if (!hasRowAfter(key, generation)) {
        HistoryTables.insert(overlay, new HistoryRow(key, generation, previous));
      }
    } else if (current.isEmpty()
        && captured.get().value().isEmpty()
        && !hasRowAfter(key, generation)) {
      HistoryTables.remove(overlay, captured.get()); // a short-lived row leaves no history
    }
  }

  /// Ignores the quota that an inode is charged to, which a quota scan changes in a whole tree.
  private static boolean differs(Optional<Row> previous, Optional<Row> current) {
    if (previous.orElse(null) instanceof Inode old
        && current.orElse(null) instanceof Inode changed
        && old.extras().quota() != changed.extras().quota()) {
      return !old.withExtras(old.extras().withQuota(changed.extras().quota())).equals(changed);
    }
    return !previous.equals(current);
  }

  /// A later row belongs to a deleted restore point and serves the earlier ones until reclaimed.
  private boolean hasRowAfter(RowKey<?> key, long generation) {
    return overlay.counter(Counter.Kind.DELETED_RESTORE_POINTS, namespace) > 0
        && GenerationReader.firstRow(overlay, key, generation + 1).isPresent();
  }
}
