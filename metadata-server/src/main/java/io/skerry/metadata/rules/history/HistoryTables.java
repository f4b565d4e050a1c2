package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Writes history rows and tombstones together with their index entries, counters and references.
final class HistoryTables {
  private HistoryTables() {}

  static void insert(Overlay state, HistoryRow row) {
    state.put(row);
    state.put(row.indexRow());
    state.add(Counter.Kind.HISTORY_ROWS, row.namespace(), 1);
    Row value = row.value().orElse(null);
    if (value instanceof Extent extent) {
      ChunkReferences.retainHistory(state, extent);
    } else if (value instanceof Inode inode) {
      retainAcls(state, inode);
    }
  }

  /// Moves a row to another generation. It keeps its references.
  static void move(Overlay state, HistoryRow row, long generation) {
    HistoryRow moved = new HistoryRow(row.original(), generation, row.value());
    state.delete(row.key());
    state.delete(row.indexRow().key());
    state.put(moved);
    state.put(moved.indexRow());
  }

  /// Deletes a row without dropping the references of its value.
  static void remove(Overlay state, HistoryRow row) {
    state.delete(row.key());
    state.delete(row.indexRow().key());
    state.add(Counter.Kind.HISTORY_ROWS, row.namespace(), -1);
    if (row.original().table() == Table.DENTRY) {
      SuccessorTracker.release(state, row.namespace(), VersionName.of(row.original()));
    } else if (row.original().table() == Table.INODE) {
      state
          .get(Tombstone.key(row.namespace(), new InodeId(HistoryRow.inodeOf(row.original()))))
          .filter(_ -> GenerationReader.firstRow(state, row.original(), 0).isEmpty())
          .ifPresent(it -> deleteTombstone(state, it.last()));
    }
  }

  /// Deletes a row and drops the references of its value.
  static void release(Overlay state, HistoryRow row, long nowNanos) {
    remove(state, row);
    Row value = row.value().orElse(null);
    if (value instanceof Extent extent) {
      ChunkReferences.releaseHistory(state, extent, nowNanos);
    } else if (value instanceof Inode inode) {
      releaseAcls(state, inode);
    }
  }

  static void insertTombstone(Overlay state, Inode last) {
    state.put(new Tombstone(last));
    retainAcls(state, last);
  }

  static void deleteTombstone(Overlay state, Inode inode) {
    Optional<Tombstone> tombstone = state.get(Tombstone.key(inode.namespace(), inode.id()));
    if (tombstone.isPresent()) {
      state.delete(tombstone.get().key());
      releaseAcls(state, tombstone.get().last());
    }
  }

  private static void retainAcls(Overlay state, Inode inode) {
    Acls acls = new Acls(state, inode.namespace());
    acls.retain(inode.extras().acl());
    acls.retain(inode.extras().defaultAcl());
  }

  private static void releaseAcls(Overlay state, Inode inode) {
    Acls acls = new Acls(state, inode.namespace());
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
  }
}
