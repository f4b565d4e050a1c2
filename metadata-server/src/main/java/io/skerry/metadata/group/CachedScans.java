package io.skerry.metadata.group;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Keeps the results of scans for as long as their tables do not change. Without it, every change
/// of one node would decode all placement groups and credentials again. Not thread-safe.
final class CachedScans {
  private final TableChanges changes;
  private final Map<Scan, List<?>> results = new HashMap<>();
  private long index = -1;

  private record Scan(Table table, ByteBuffer prefix, ByteBuffer from, int limit) {}

  CachedScans(TableChanges changes) {
    this.changes = changes;
  }

  /// Returns a reader of the view, which is valid until the next call.
  StateReader readerOf(View view) {
    results.keySet().removeIf(it -> !changes.isUnchanged(it.table(), index, view.index()));
    index = view.index();
    return new StateReader() {
      @Override
      public <R extends Row> Optional<R> get(RowKey<R> key) {
        return view.get(key);
      }

      @Override
      @SuppressWarnings("unchecked") // the table determines the type of the rows
      public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
        var prefix = ByteBuffer.wrap(range.prefix());
        var scan = new Scan(range.table(), prefix, ByteBuffer.wrap(range.from()), limit);
        return (List<R>) results.computeIfAbsent(scan, _ -> List.copyOf(view.scan(range, limit)));
      }
    };
  }
}
