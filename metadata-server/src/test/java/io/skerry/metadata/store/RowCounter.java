package io.skerry.metadata.store;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Counts the rows that the current thread reads from a store, and the tombstones that RocksDB
/// steps over to find them. A lookup counts as one row even if it finds none.
final class RowCounter implements StateReader, AutoCloseable {
  private final MetadataStore store;
  private final RocksDB handle;
  private final PerfContext counters;
  private long rows;

  record Cost(long rows, long tombstones) {}

  /// @param scratch for an empty database, through which RocksDB's per-thread counters are read
  RowCounter(MetadataStore store, Path scratch) throws RocksDBException {
    this.store = store;
    handle = RocksDB.open(scratch.toString());
    handle.setPerfLevel(PerfLevel.ENABLE_COUNT);
    counters = handle.getPerfContext();
  }

  Cost measure(Runnable activity) {
    rows = 0;
    counters.reset();
    activity.run();
    return new Cost(rows, counters.getInternalDeleteSkippedCount());
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    rows++;
    try (View view = store.view()) {
      return view.get(key);
    }
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    try (View view = store.view()) {
      List<R> page = view.scan(range, limit);
      rows += page.size();
      return page;
    }
  }

  @Override
  public void close() {
    handle.setPerfLevel(PerfLevel.DISABLE);
    counters.close();
    handle.close();
  }
}
