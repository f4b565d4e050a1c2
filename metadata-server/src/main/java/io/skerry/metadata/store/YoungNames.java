package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// Every name that was ever in a directory made lately, as a blocked Bloom filter (Putze, Sanders,
/// Singler, 2007). A name is looked for before it is made, mostly in such a directory and in vain,
/// and RocksDB would ask the filter of each of its levels. Numbers of inodes only grow, so the
/// counter of a namespace says which directories are young. One thread adds, any may ask.
final class YoungNames {
  /// With so many, one in twenty that are missing is looked for all the same. Then all directories
  /// count as old, and the filter begins again.
  static final int NAMES_MAX = 300_000;

  /// A quarter of a mebibyte.
  private static final int WORD_BITS = 15;

  private static final int PREFIX_BYTES = Integer.BYTES + Long.BYTES;
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private volatile Generation current = new Generation();
  private int names;

  private static final class Generation {
    /// For each namespace the last inode that is old; of others all are.
    private final Map<Integer, Long> lastOld = new ConcurrentHashMap<>();

    private final AtomicLongArray words = new AtomicLongArray(1 << WORD_BITS);

    boolean young(byte[] name) {
      if (name.length < PREFIX_BYTES) {
        return false;
      }
      ByteBuffer key = ByteBuffer.wrap(name);
      Long last = lastOld.get(key.getInt());
      return last != null && key.getLong() > last;
    }
  }

  /// The changes of one entry, before any view shows it.
  void add(List<EncodedChange> changes) {
    if (names >= NAMES_MAX) {
      current = new Generation();
      names = 0;
    }
    Generation now = current;
    for (EncodedChange change : changes) {
      if (change.delete()) {
        continue;
      }
      if (change.table() == Table.DENTRY && now.young(change.key())) {
        long hash = hash(new RowKey<>(Table.DENTRY, change.key()));
        now.words.setRelease(word(hash), now.words.get(word(hash)) | bits(hash));
        names++;
      } else if (countsInodes(change)) {
        Counter counter = (Counter) RowCodec.decode(Table.COUNTER, change.body());
        now.lastOld.putIfAbsent(counter.scope(), counter.last());
      }
    }
  }

  private static boolean countsInodes(EncodedChange change) {
    return change.table() == Table.COUNTER
        && ByteBuffer.wrap(change.key()).getInt() == Counter.Kind.INODE.number();
  }

  /// Whether no view that has been taken has a row with this key.
  boolean excludes(RowKey<?> key) {
    Generation now = current;
    if (key.table() != Table.DENTRY || !now.young(key.bytes())) {
      return false;
    }
    long hash = hash(key);
    return (now.words.get(word(hash)) & bits(hash)) != bits(hash);
  }

  private static long hash(RowKey<?> key) {
    return key.hashCode() * GOLDEN;
  }

  private static int word(long hash) {
    return (int) (hash >>> (Long.SIZE - WORD_BITS));
  }

  /// Three of a word's bits; a shift takes the lowest six of its distance.
  private static long bits(long hash) {
    return (1L << (hash >>> 43)) | (1L << (hash >>> 37)) | (1L << (hash >>> 31));
  }
}
