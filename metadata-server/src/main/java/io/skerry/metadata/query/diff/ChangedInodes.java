package io.skerry.metadata.query.diff;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.query.diff.DiffCursor.Link;
import io.skerry.metadata.query.diff.DiffCursor.Phase;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Enumerates the inodes that changed after a snapshot, then those created after it.
///
/// Reclamation can move index entries to a lower generation between two pages. Generations are
/// therefore visited from the highest down: an inode may be found twice, but is never missed.
record ChangedInodes(StateReader state, Snapshot older) {
  /// @param newer empty for the live tree
  DiffCursor start(Optional<Snapshot> newer) {
    int namespace = older.namespace();
    long last = newer.map(Snapshot::lastInode).orElse(state.counter(Counter.Kind.INODE, namespace));
    var range =
        new DiffCursor.Range(older.generation(), newer.map(Snapshot::generation).orElse(0L), last);
    long end =
        newer.isPresent() ? range.newer() : state.counter(Counter.Kind.GENERATION, namespace) + 1;
    return new DiffCursor(range, generationBefore(end), 0, Phase.DONE, Link.START, Link.START);
  }

  /// Advances by one index entry. The phase is DONE if there is nothing to compare there.
  ///
  /// @return empty at the end
  Optional<DiffCursor> next(DiffCursor at) {
    if (at.generation() == 0) {
      long inode = inodeAfter(Math.max(at.inode(), older.lastInode()));
      return inode > at.range().lastInode()
          ? Optional.empty()
          : Optional.of(at.at(0, inode, Phase.LINKS));
    }
    List<HistoryIndex> entries =
        state.scan(inodesFrom(new HistoryIndex(key(at.inode() + 1), at.generation()).key()), 1);
    long inode =
        entries.isEmpty() ? Long.MAX_VALUE : HistoryRow.inodeOf(entries.getFirst().original());
    if (!older.covers(inode)) {
      return Optional.of(at.at(generationBefore(at.generation()), 0, Phase.DONE));
    }
    HistoryRow oldest = state.scan(HistoryRow.from(key(inode), older.generation()), 1).getFirst();
    Phase phase = oldest.generation() == at.generation() ? Phase.LINKS : Phase.DONE;
    return Optional.of(at.at(at.generation(), inode, phase));
  }

  /// Returns the highest generation in `[older, end)` that has index entries, or 0. Scans only go
  /// forward, so this gallops backward and then bisects.
  private long generationBefore(long end) {
    long found = 0;
    long low = older.generation();
    long high = end;
    for (long back = 1; low < high; back = Math.min(2 * back, end)) {
      long probe = Math.max(low + (high - low) / 2, high - back);
      List<HistoryIndex> next = state.scan(HistoryIndex.from(older.namespace(), probe), 1);
      if (next.isEmpty() || next.getFirst().generation() >= high) {
        high = probe;
      } else {
        found = next.getFirst().generation();
        low = found + 1;
      }
    }
    return found;
  }

  /// Returns the next inode number with a live row or a history row.
  private long inodeAfter(long inode) {
    RowRange<Inode> rest = inodesFrom(key(inode + 1));
    List<Inode> live = state.scan(rest, 1);
    List<HistoryRow> history = state.scan(HistoryRow.of(rest), 1);
    return Math.min(
        live.isEmpty() ? Long.MAX_VALUE : live.getFirst().id().value(),
        history.isEmpty() ? Long.MAX_VALUE : HistoryRow.inodeOf(history.getFirst().original()));
  }

  /// @param start a key that ends with an inode number
  private static <R extends Row> RowRange<R> inodesFrom(RowKey<R> start) {
    byte[] bytes = start.bytes();
    return new RowRange<>(start.table(), Arrays.copyOf(bytes, bytes.length - Long.BYTES), bytes);
  }

  private RowKey<Inode> key(long inode) {
    return Inode.key(older.namespace(), new InodeId(inode));
  }
}
