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

/// Values of many keys. Files of a directory were mostly made one after the other, so their inodes
/// lie side by side: to walk over them costs a fraction of looking for each.
final class SequentialMultiGet {
  /// With fewer keys it makes no difference.
  private static final int MIN_KEYS = 32;

  /// Rows that are walked over for each that is wanted, at most.
  private static final int MAX_GAPS = 4;

  private SequentialMultiGet() {}

  /// @param keys as RocksDB has them
  /// @return in the order of the keys; null for what is not there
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
    if (!near(first, last, (long) MAX_GAPS * keys.size())) {
      return rocks.multiGetAsList(options, keys);
    }
    byte[] @Nullable [] values = new byte[keys.size()][];
    try (RocksIterator iterator = rocks.newIterator(options)) {
      iterator.seek(first);
      for (int index : sorted) {
        byte[] wanted = keys.get(index);
        int order = -1;
        while (iterator.isValid() && order < 0) {
          order = Arrays.compareUnsigned(iterator.key(), wanted);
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

  /// Whether two keys differ only in a number at their end, and by no more than this.
  private static boolean near(byte[] first, byte[] last, long most) {
    int number = first.length - Long.BYTES;
    return number >= 0
        && first.length == last.length
        && Arrays.equals(first, 0, number, last, 0, number)
        && Long.compareUnsigned(
                ByteBuffer.wrap(last).getLong(number) - ByteBuffer.wrap(first).getLong(number),
                most)
            <= 0;
  }
}
