package io.skerry.metadata.rules.generation;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Merges a range of live rows with its history rows, holding one page of each in memory.
final class GenerationScan<R extends Row> {
  private static final int MAX_PAGE = 512;

  /// Extended attributes can be large.
  private static final int MAX_ATTRIBUTE_PAGE = 16;

  private final StateReader state;
  private final RestorePoint point;
  private final RowRange<R> range;
  private final int limit;

  GenerationScan(StateReader state, RestorePoint point, RowRange<R> range, int limit) {
    this.state = state;
    this.point = point;
    this.range = range;
    this.limit = limit;
  }

  /// Returns the rows at the restore point, up to the limit or the first key out of bounds.
  @SuppressWarnings("unchecked") // a RowRange<R> and its history contain only rows of type R
  List<R> takeWhile(Predicate<RowKey<?>> inBounds) {
    Cursor<R> live = new Cursor<>(range);
    Cursor<HistoryRow> history = new Cursor<>(HistoryRow.of(range));
    List<R> rows = new ArrayList<>();
    while (rows.size() < limit) {
      Optional<R> value = live.peek();
      RowKey<?> liveKey = value.isPresent() ? value.get().key() : null;
      RowKey<?> historyKey = history.peek().map(HistoryRow::original).orElse(null);
      RowKey<?> key =
          liveKey == null || (historyKey != null && historyKey.compareTo(liveKey) < 0)
              ? historyKey
              : liveKey;
      if (key == null || !inBounds.test(key)) {
        break;
      }
      if (liveKey != null && key.equals(liveKey)) {
        live.advance();
      } else {
        value = Optional.empty();
      }
      if (historyKey != null && key.equals(historyKey)) {
        history.skipThrough(HistoryRow.key(key, point.generation() - 1));
        value =
            history
                .peek()
                .filter(row -> row.original().equals(key))
                .map(row -> (Optional<R>) row.value())
                .orElse(value);
        history.skipThrough(HistoryRow.key(key, Long.MAX_VALUE));
      }
      if (range.contains(key.bytes())) {
        value.filter(point::canContain).ifPresent(rows::add);
      }
    }
    return rows;
  }

  /// Iterates over a range in pages of growing size.
  private final class Cursor<T extends Row> {
    private final Deque<T> page = new ArrayDeque<>();
    private RowRange<T> remaining;
    private int pageSize = limit;
    private boolean exhausted;

    Cursor(RowRange<T> remaining) {
      this.remaining = remaining;
    }

    @SuppressWarnings("unchecked") // the key of a T is a RowKey<T>
    Optional<T> peek() {
      if (page.isEmpty() && !exhausted) {
        int size =
            Math.min(
                pageSize,
                range.table() == Table.EXTENDED_ATTRIBUTE ? MAX_ATTRIBUTE_PAGE : MAX_PAGE);
        page.addAll(state.scan(remaining, size));
        exhausted = page.size() < size;
        pageSize = 2 * size;
        if (!exhausted) {
          remaining = remaining.after((RowKey<T>) page.getLast().key());
        }
      }
      return Optional.ofNullable(page.peekFirst());
    }

    void advance() {
      page.removeFirst();
    }

    /// Skips the rows up to and including `last`, without reading those beyond the current page.
    void skipThrough(RowKey<T> last) {
      while (!page.isEmpty() && page.getFirst().key().compareTo(last) <= 0) {
        advance();
      }
      if (remaining.contains(last.bytes())) {
        remaining = remaining.after(last);
      }
    }
  }
}
