package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Merges pending changes into a range scan. The cost is proportional to the rows returned plus
/// those shadowed among them, regardless of how many changes follow.
final class MergedScan<R extends Row> {
  /// Factor by which the page size grows while deletions leave the result short.
  private static final long PAGE_GROWTH = 4;

  private final Iterator<Map.Entry<RowKey<?>, Optional<Row>>> changes;
  private final RowRange<R> range;
  private final int limit;
  private final List<R> rows = new ArrayList<>();
  private Map.@Nullable Entry<RowKey<?>, Optional<Row>> change;

  /// @param changes in key order from the start of the range; an empty value is a deletion
  MergedScan(Iterator<Map.Entry<RowKey<?>, Optional<Row>>> changes, RowRange<R> range, int limit) {
    this.changes = changes;
    this.range = range;
    this.limit = limit;
    advance();
  }

  @SuppressWarnings("unchecked") // the key of an R is a RowKey<R>
  List<R> scan(StateReader base) {
    if (change == null) {
      return base.scan(range, limit);
    }
    RowRange<R> remaining = range;
    for (int size = limit;
        needsMore();
        size = (int) Math.min(PAGE_GROWTH * size, Integer.MAX_VALUE)) {
      List<R> page = base.scan(remaining, size);
      page.forEach(this::mergeRow);
      if (page.size() < size) {
        break;
      }
      remaining = remaining.after((RowKey<R>) page.getLast().key());
    }
    while (needsMore() && change != null) {
      emitChange(change.getValue());
    }
    return rows;
  }

  private boolean needsMore() {
    return rows.size() < limit;
  }

  /// Emits the changes up to the row's key, then the row itself unless a change shadows it.
  private void mergeRow(R row) {
    RowKey<?> key = row.key();
    boolean shadowed = false;
    while (needsMore() && change != null && change.getKey().compareTo(key) <= 0) {
      shadowed = change.getKey().equals(key);
      emitChange(change.getValue());
    }
    if (needsMore() && !shadowed) {
      rows.add(row);
    }
  }

  @SuppressWarnings("unchecked") // a RowRange<R> contains only rows of type R
  private void emitChange(Optional<Row> changed) {
    changed.ifPresent(row -> rows.add((R) row));
    advance();
  }

  private void advance() {
    change = changes.hasNext() ? changes.next() : null;
    if (change != null
        && !(change.getKey().table() == range.table() && range.contains(change.getKey().bytes()))) {
      change = null;
    }
  }
}
