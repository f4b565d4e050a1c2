package io.skerry.metadata.store;

import io.skerry.metadata.model.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A per-session upper bound on the request numbers that have had a stored outcome since the
/// database was opened. Deduplication looks up every command's outcome and almost always misses,
/// which would probe every RocksDB level. Bounds only grow and sessions share slots, so a bound may
/// be too high but is never too low, even for old views.
final class OutcomeBounds {
  private static final Logger LOG = LoggerFactory.getLogger(OutcomeBounds.class);
  private static final int SLOTS = 16_384;
  private static final int KEY_BYTES = 2 * Long.BYTES;

  private final AtomicLongArray highest = new AtomicLongArray(SLOTS);
  private final boolean enabled;

  /// Scans the existing outcomes. Must run before the first write.
  OutcomeBounds(RocksDB rocks) {
    enabled = read(rocks);
  }

  private boolean read(RocksDB rocks) {
    byte[] table = StoreView.Keys.of(Table.OUTCOME, new byte[0]);
    try (Slice end = new Slice(StoreView.Keys.upperBound(table));
        ReadOptions bounded = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        RocksIterator rows = rocks.newIterator(bounded)) {
      for (rows.seek(table); rows.isValid(); rows.next()) {
        byte[] key = rows.key();
        raise(Arrays.copyOfRange(key, table.length, key.length));
      }
      rows.status();
      return true;
    } catch (RocksDBException e) {
      LOG.warn("cannot scan request outcomes; disabling the outcome lookup filter", e);
      return false;
    }
  }

  /// Must be called before an outcome is written.
  ///
  /// @return true if the key is guaranteed to be new
  boolean raise(byte[] key) {
    boolean first = excludes(key);
    if (key.length == KEY_BYTES) {
      highest.accumulateAndGet(slot(key), requestNumber(key), Math::max);
    }
    return first;
  }

  /// Returns true if no view can contain an outcome with this key.
  boolean excludes(byte[] key) {
    return enabled && key.length == KEY_BYTES && requestNumber(key) > highest.get(slot(key));
  }

  private static int slot(byte[] key) {
    return Math.floorMod(ByteBuffer.wrap(key).getLong(), SLOTS);
  }

  private static long requestNumber(byte[] key) {
    return ByteBuffer.wrap(key).getLong(Long.BYTES);
  }
}
