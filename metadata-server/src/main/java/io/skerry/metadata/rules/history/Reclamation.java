package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.Optional;

/// Disposes of the history rows of one deleted restore point. A row moves to the preceding restore
/// point that covers it if that one reads it, and is released otherwise. Every intermediate state
/// is consistent, so restore points can be reclaimed in any order and in any number of steps.
public final class Reclamation {
  private final Overlay state;
  private final DeletedRestorePoint point;
  private final Coverage older;
  private final long nowNanos;

  public Reclamation(Overlay state, DeletedRestorePoint point, long nowNanos) {
    this.state = state;
    this.point = point;
    this.older = Coverage.before(state, point.namespace(), point.generation());
    this.nowNanos = nowNanos;
  }

  /// Moves or releases one row of the deleted restore point.
  public void reclaim(HistoryIndex entry) {
    HistoryRow row = state.get(entry.historyKey()).orElseThrow();
    older
        .newest(row.original())
        .filter(preceding -> needs(preceding, row))
        .ifPresentOrElse(
            preceding -> HistoryTables.move(state, row, preceding.generation()),
            () -> HistoryTables.release(state, row, nowNanos));
  }

  /// Forgets the restore point. All its rows must have been reclaimed.
  public void complete() {
    state.delete(point.key());
    state.add(Counter.Kind.DELETED_RESTORE_POINTS, point.namespace(), -1);
  }

  private boolean needs(RestorePoint preceding, HistoryRow row) {
    List<HistoryRow> rows = state.scan(HistoryRow.from(row.original(), preceding.generation()), 2);
    if (rows.getFirst().generation() != row.generation()) {
      return false;
    }
    if (row.value().filter(preceding::canContain).isPresent()) {
      return true;
    }
    // A record of absence is needed only to hide a later value.
    Optional<? extends Row> later =
        rows.size() > 1 ? rows.getLast().value() : state.get(row.original());
    return later.filter(preceding::canContain).isPresent();
  }
}
