package io.skerry.metadata.store;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// What entries have changed since the database was written last, as of each of them (ADR 0109).
/// Directories, sessions and counters change with every entry, and outcomes come and go: the
/// database gets only what is left of that. One thread adds, any may read. Keys and values are the
/// database's.
final class RecentRows {
  /// Some thousand changes: writing them takes a few milliseconds.
  static final int BYTES_MAX = 1 << 20;

  /// What a change takes beside its key and value.
  private static final int CHANGE_BYTES = 100;

  private final ConcurrentSkipListMap<byte[], Version> rows =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private long bytes;

  /// A row as one entry has left it.
  ///
  /// @param value null: it is deleted
  /// @param unstored whether the database is known not to have the key
  @SuppressWarnings("ArrayRecordComponent") // handed over, not changed
  record Version(
      long index, byte[] key, byte @Nullable [] value, boolean unstored, @Nullable Version before) {
    private @Nullable Version at(long view) {
      Version version = this;
      while (version != null && version.index > view) {
        version = version.before;
      }
      return version;
    }
  }

  /// Views of lower indexes do not see it.
  ///
  /// @param value null deletes
  /// @param unstored whether the database is known not to have the key
  void add(long index, byte[] key, byte @Nullable [] value, boolean unstored) {
    bytes += CHANGE_BYTES + key.length + (value == null ? 0 : value.length);
    rows.compute(
        key,
        (_, before) ->
            new Version(index, key, value, before == null ? unstored : before.unstored, before));
  }

  /// Whether it is time to write them.
  boolean full() {
    return bytes >= BYTES_MAX;
  }

  /// The last change of a key that a view shows; null if it shows what the database has.
  @Nullable Version get(byte[] key, long view) {
    Version last = rows.get(key);
    return last == null ? null : last.at(view);
  }

  /// The same for all keys from one up to another, which is left out.
  Changes between(byte[] from, byte[] end, long view) {
    return new Changes(rows.tailMap(from).entrySet().iterator(), end, view);
  }

  /// In the order of their keys.
  static final class Changes {
    private final Iterator<Map.Entry<byte[], Version>> rest;
    private final byte[] end;
    private final long view;

    private Changes(Iterator<Map.Entry<byte[], Version>> rest, byte[] end, long view) {
      this.rest = rest;
      this.end = end;
      this.view = view;
    }

    /// Null at the end.
    @Nullable Version next() {
      while (rest.hasNext()) {
        Version last = rest.next().getValue();
        if (Arrays.compareUnsigned(last.key, end) >= 0) {
          return null;
        }
        Version shown = last.at(view);
        if (shown != null) {
          return shown;
        }
      }
      return null;
    }
  }

  /// Adds what is left of all changes up to an entry, in the order of keys, which the database
  /// takes fastest.
  void addTo(WriteBatch batch, long index) throws RocksDBException {
    for (Version newest : rows.values()) {
      Version last = newest.at(index);
      if (last != null && last.value != null) {
        batch.put(last.key, last.value);
      } else if (last != null && !last.unstored) {
        batch.delete(last.key);
      }
    }
  }
}
