package io.skerry.metadata.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The ranges in which one RocksDB snapshot has no rows. Most scans for the history of an entry
/// find nothing, and no Bloom filter spares them the seek. Thread-safe.
final class EmptyRanges {
  private static final int MAX_RANGES = 4_096;

  /// By the exclusive end of a range, its first key.
  private final Map<ByteBuffer, byte[]> starts = new ConcurrentHashMap<>();

  boolean contains(byte[] from, byte[] end) {
    byte[] start = starts.get(ByteBuffer.wrap(end));
    return start != null && Arrays.compareUnsigned(start, from) <= 0;
  }

  void add(byte[] from, byte[] end) {
    if (starts.size() >= MAX_RANGES) {
      starts.clear();
    }
    starts.put(ByteBuffer.wrap(end), from);
  }
}
