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
  private static final long GROWTH = 4;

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
  List<R> over(StateReader below) {
    if (change == null) {
      return below.scan(range, limit);
    }
    RowRange<R> rest = range;
    for (int size = limit; wanted(); size = (int) Math.min(GROWTH * size, Integer.MAX_VALUE)) {
      List<R> page = below.scan(rest, size);
      page.forEach(this::take);
      if (page.size() < size) {
        break;
      }
      rest = rest.after((RowKey<R>) page.getLast().key());
    }
    while (wanted() && change != null) {
      takeChange(change.getValue());
    }
    return rows;
  }

  private boolean wanted() {
    return rows.size() < limit;
  }

  /// Emits the changes up to the row's key, then the row itself unless a change shadows it.
  private void take(R row) {
    RowKey<?> key = row.key();
    boolean hidden = false;
    while (wanted() && change != null && change.getKey().compareTo(key) <= 0) {
      hidden = change.getKey().equals(key);
      takeChange(change.getValue());
    }
    if (wanted() && !hidden) {
      rows.add(row);
    }
  }

  @SuppressWarnings("unchecked") // a RowRange<R> contains only rows of type R
  private void takeChange(Optional<Row> changed) {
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
