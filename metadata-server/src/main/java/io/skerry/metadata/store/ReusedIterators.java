package io.skerry.metadata.store;

import io.skerry.metadata.model.Table;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;

/// One RocksDB iterator for each table of a view, whose upper bound changes with each seek. That
/// saves constructing it, and looking up the blocks that it already holds. Not thread-safe.
final class ReusedIterators implements AutoCloseable {
  /// Exceeds every key.
  private static final ThreadLocal<ByteBuffer> BOUND =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(1 << 16));

  private final RocksDB rocks;
  private final ByteBuffer end = BOUND.get();
  private final DirectSlice bound = new DirectSlice(end, 0);
  private final ReadOptions options;
  private final Map<Table, RocksIterator> iterators = new EnumMap<>(Table.class);

  ReusedIterators(SharedSnapshot snapshot) {
    rocks = snapshot.database().rocks();
    options = new ReadOptions().setSnapshot(snapshot.snapshot()).setIterateUpperBound(bound);
  }

  /// Returns an iterator that needs a seek, and is valid until this thread's next call.
  RocksIterator upTo(Table table, byte[] upperBound) {
    end.put(0, upperBound);
    bound.setLength(upperBound.length);
    return iterators.computeIfAbsent(table, _ -> rocks.newIterator(options));
  }

  @Override
  public void close() {
    iterators.values().forEach(RocksIterator::close);
    options.close();
    bound.close();
  }
}
