package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The positions of scans that read a few rows at a time and then start over. Not thread-safe.
final class ScanCursors {
  private final Map<RowKey<?>, byte[]> positions = new HashMap<>();

  /// Returns the rest of a range.
  <R extends Row> RowRange<R> rest(RowRange<R> range) {
    byte[] last = positions.get(idOf(range));
    return last != null && range.contains(last)
        ? range.after(new RowKey<>(range.table(), last))
        : range;
  }

  /// Records that a range has been handled up to and including a row.
  void advance(RowRange<?> range, Row row) {
    positions.put(idOf(range), row.key().bytes());
  }

  /// Returns the next page of a range and advances past it. A short page ends the round.
  <R extends Row> List<R> nextPage(StateReader state, RowRange<R> range, int limit) {
    List<R> page = state.scan(rest(range), limit);
    if (page.size() < limit) {
      restart(range);
    } else {
      advance(range, page.getLast());
    }
    return page;
  }

  void restart(RowRange<?> range) {
    positions.remove(idOf(range));
  }

  private static RowKey<?> idOf(RowRange<?> range) {
    return new RowKey<>(range.table(), range.prefix());
  }
}
