package io.skerry.metadata.backup;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.View;
import java.util.List;
import java.util.Optional;

/// A view of an in-memory store that remains usable after it is closed.
record MemoryView(MemoryStore rows) implements View {
  @Override
  public long index() {
    return rows.appliedIndex();
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> rowKey) {
    return rows.get(rowKey);
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    return rows.scan(range, limit);
  }

  @Override
  public void close() {}
}
