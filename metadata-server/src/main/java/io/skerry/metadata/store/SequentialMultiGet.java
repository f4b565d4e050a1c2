package io.skerry.metadata.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// A multi-get that uses an iterator when the keys are dense. Files in a directory are usually
/// created consecutively, so their inodes are adjacent and a scan is much cheaper than point
/// lookups.
final class SequentialMultiGet {
  /// Scanning gains nothing for fewer keys.
  private static final int MIN_KEYS = 32;

  /// Maximum number of rows scanned per requested key.
  private static final int MAX_ROWS_PER_KEY = 4;

  private SequentialMultiGet() {}

  /// @param keys RocksDB keys, including the table prefix
  /// @return the values in the order of `keys`, with null for missing keys
  static List<byte @Nullable []> values(RocksDB rocks, ReadOptions options, List<byte[]> keys)
      throws RocksDBException {
    if (keys.size() < MIN_KEYS) {
      return rocks.multiGetAsList(options, keys);
    }
    int[] sorted =
        IntStream.range(0, keys.size())
            .boxed()
            .sorted((one, other) -> Arrays.compareUnsigned(keys.get(one), keys.get(other)))
            .mapToInt(Integer::intValue)
            .toArray();
    byte[] first = keys.get(sorted[0]);
    byte[] last = keys.get(sorted[sorted.length - 1]);
    if (!areClose(first, last, (long) MAX_ROWS_PER_KEY * keys.size())) {
      return rocks.multiGetAsList(options, keys);
    }
    byte[] @Nullable [] values = new byte[keys.size()][];
    try (RocksIterator iterator = rocks.newIterator(options)) {
      iterator.seek(first);
      for (int index : sorted) {
        byte[] target = keys.get(index);
        int order = -1;
        while (iterator.isValid() && order < 0) {
          order = Arrays.compareUnsigned(iterator.key(), target);
          if (order < 0) {
            iterator.next();
          }
        }
        if (order == 0) {
          values[index] = iterator.value();
        }
      }
      iterator.status();
    }
    return Arrays.asList(values);
  }

  /// Returns whether two keys differ only in a trailing 64-bit number, by at most `maxDistance`.
  private static boolean areClose(byte[] first, byte[] last, long maxDistance) {
    int suffixOffset = first.length - Long.BYTES;
    return suffixOffset >= 0
        && first.length == last.length
        && Arrays.equals(first, 0, suffixOffset, last, 0, suffixOffset)
        && Long.compareUnsigned(
                ByteBuffer.wrap(last).getLong(suffixOffset)
                    - ByteBuffer.wrap(first).getLong(suffixOffset),
                maxDistance)
            <= 0;
  }
}
