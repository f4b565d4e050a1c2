package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// A multi-version buffer of the rows changed since the last RocksDB write (ADR 0109). Directories,
/// sessions and counters change with almost every entry, and outcomes are short-lived, so only the
/// net result is written. Keys are sorted lazily by scans, which keeps key comparisons off the
/// apply path. Supports one writer and concurrent readers.
final class UnflushedRows {
  /// A few thousand changes, which can be written before clients send their next requests.
  static final int MAX_BYTES = 512 << 10;

  /// Memory overhead per change, in addition to its key and value.
  private static final int CHANGE_BYTES = 100;

  private final Map<RowKey<?>, Slot> slots = new ConcurrentHashMap<>(MAX_BYTES / CHANGE_BYTES / 2);
  private final Map<Table, Order> orders = new EnumMap<>(Table.class);
  private long bytes;

  UnflushedRows() {
    for (Table table : Table.values()) {
      orders.put(table, new Order());
    }
  }

  /// A row as of one log entry.
  static final class Version {
    private final long index;
    private final EncodedChange change;
    private final @Nullable Version before;

    /// Decoded lazily. The race is benign, because rows are immutable and can be decoded again.
    private @Nullable Row row;

    private Version(long index, EncodedChange change, @Nullable Version before) {
      this.index = index;
      this.change = change;
      this.before = before;
      this.row = change.row();
    }

    /// Returns the key without the table prefix.
    byte[] key() {
      return change.key();
    }

    /// Returns the row, or empty if this version is a deletion.
    Optional<Row> row() {
      Row known = row;
      if (known == null && !change.delete()) {
        known = RowCodec.decode(change.table(), change.body());
        row = known;
      }
      return Optional.ofNullable(known);
    }
  }

  /// The versions of one row.
  private static final class Slot {
    private final RowKey<?> key;

    /// True if the key is known to be absent from RocksDB, so that a deletion needs no tombstone.
    private final boolean unstored;

    private volatile Version newest;

    Slot(RowKey<?> key, boolean unstored, Version first) {
      this.key = key;
      this.unstored = unstored;
      this.newest = first;
    }

    @Nullable Version at(long view) {
      Version version = newest;
      while (version != null && version.index > view) {
        version = version.before;
      }
      return version;
    }
  }

  /// The slots of one table.
  private static final class Order {
    /// In insertion order, which consists of sorted runs. Confined to the writer.
    private final List<Slot> all = new ArrayList<>();

    private final Queue<Slot> unsorted = new ConcurrentLinkedQueue<>();
    private final ConcurrentSkipListMap<byte[], Slot> sorted =
        new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /// Synchronized so that no scan starts while a slot is in neither `unsorted` nor `sorted`.
    synchronized Iterator<Slot> from(byte[] key) {
      for (Slot slot = unsorted.poll(); slot != null; slot = unsorted.poll()) {
        sorted.put(slot.key.bytes(), slot);
      }
      return sorted.tailMap(key).values().iterator();
    }
  }

  /// Adds a row version that is visible to views at `index` or later.
  ///
  /// @param change a single-row change
  /// @param absentFromDatabase whether the key is known to be absent from RocksDB
  void add(long index, EncodedChange change, boolean unstored) {
    bytes += CHANGE_BYTES + change.key().length + change.body().length;
    RowKey<?> key = new RowKey<>(change.table(), change.key());
    Slot slot = slots.get(key);
    if (slot != null) {
      slot.newest = new Version(index, change, slot.newest);
      return;
    }
    slot = new Slot(key, unstored, new Version(index, change, null));
    slots.put(key, slot);
    Order order = order(key.table());
    order.all.add(slot);
    order.unsorted.add(slot);
  }

  private Order order(Table table) {
    return Objects.requireNonNull(orders.get(table));
  }

  boolean full() {
    return bytes >= MAX_BYTES;
  }

  /// Returns the latest version visible at the index, or null if the view should read RocksDB.
  @Nullable Version get(RowKey<?> key, long view) {
    Slot slot = slots.get(key);
    return slot == null ? null : slot.at(view);
  }

  /// Returns the versions in a range that are visible at the index.
  Changes in(RowRange<?> range, long view) {
    return new Changes(order(range.table()).from(range.from()), range, view);
  }

  /// Iterates over versions in key order.
  static final class Changes {
    private final Iterator<Slot> rest;
    private final RowRange<?> range;
    private final long view;

    private Changes(Iterator<Slot> rest, RowRange<?> range, long view) {
      this.rest = rest;
      this.range = range;
      this.view = view;
    }

    /// Returns the next version, or null at the end.
    @Nullable Version next() {
      while (rest.hasNext()) {
        Slot slot = rest.next();
        if (!range.contains(slot.key.bytes())) {
          return null;
        }
        Version shown = slot.at(view);
        if (shown != null) {
          return shown;
        }
      }
      return null;
    }
  }

  /// Adds the net changes up to `index` to a batch and updates the row cache. Uses key order, which
  /// RocksDB inserts fastest. Called only by the writer.
  void addTo(WriteBatch batch, RowCache cache, long index) throws RocksDBException {
    cache.begin(index);
    for (Order order : orders.values()) {
      order.all.sort((one, other) -> one.key.compareTo(other.key));
      for (Slot slot : order.all) {
        Version last = slot.at(index);
        if (last != null && !last.change.delete()) {
          byte[] value = RowCodec.stored(last.index, last.change.body());
          cache.put(slot.key, value);
          batch.put(StoreView.Keys.of(slot.key), value);
        } else if (last != null && !slot.unstored) {
          cache.remove(slot.key);
          batch.delete(StoreView.Keys.of(slot.key));
        }
      }
    }
  }
}
