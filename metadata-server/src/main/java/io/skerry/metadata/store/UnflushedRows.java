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

/// A multi-version buffer of the rows changed since the last RocksDB write (ADR 0002). Directories,
/// sessions and counters change with almost every entry, and outcomes are short-lived, so only the
/// net result is written. Keys are sorted lazily by scans, which keeps key comparisons off the
/// apply path. Supports one writer and concurrent readers.
final class UnflushedRows {
  /// A few thousand changes, which can be written before clients send their next requests.
  static final int MAX_BYTES = 512 << 10;

  /// Memory overhead per change, in addition to its key and value.
  private static final int CHANGE_BYTES = 100;

  private final Map<RowKey<?>, Slot> slots = new ConcurrentHashMap<>(MAX_BYTES / CHANGE_BYTES / 2);
  private final Map<Table, TableSlots> tables = new EnumMap<>(Table.class);
  private long bytes;

  UnflushedRows() {
    for (Table table : Table.values()) {
      tables.put(table, new TableSlots());
    }
  }

  /// A row as of one log entry.
  static final class Version {
    private final long index;
    private final EncodedChange change;
    private final @Nullable Version previous;

    /// Decoded lazily. The race is benign, because rows are immutable and can be decoded again.
    private @Nullable Row row;

    private Version(long index, EncodedChange change, @Nullable Version previous) {
      this.index = index;
      this.change = change;
      this.previous = previous;
      this.row = change.row();
    }

    /// Returns the key without the table prefix.
    byte[] key() {
      return change.key();
    }

    /// Returns the row, or empty if this version is a deletion.
    Optional<Row> row() {
      Row decoded = row;
      if (decoded == null && !change.delete()) {
        decoded = RowCodec.decode(change.table(), change.body());
        row = decoded;
      }
      return Optional.ofNullable(decoded);
    }
  }

  /// The versions of one row.
  private static final class Slot {
    private final RowKey<?> key;

    /// True if the key is known to be absent from RocksDB, so that a deletion needs no tombstone.
    private final boolean absentFromDatabase;

    private volatile Version newest;

    Slot(RowKey<?> key, boolean absentFromDatabase, Version first) {
      this.key = key;
      this.absentFromDatabase = absentFromDatabase;
      this.newest = first;
    }

    @Nullable Version versionAt(long viewIndex) {
      Version version = newest;
      while (version != null && version.index > viewIndex) {
        version = version.previous;
      }
      return version;
    }
  }

  /// The slots of one table.
  private static final class TableSlots {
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
  void add(long index, EncodedChange change, boolean absentFromDatabase) {
    bytes += CHANGE_BYTES + change.key().length + change.body().length;
    RowKey<?> key = new RowKey<>(change.table(), change.key());
    Slot slot = slots.get(key);
    if (slot != null) {
      slot.newest = new Version(index, change, slot.newest);
      return;
    }
    slot = new Slot(key, absentFromDatabase, new Version(index, change, null));
    slots.put(key, slot);
    TableSlots tableSlots = slotsOf(key.table());
    tableSlots.all.add(slot);
    tableSlots.unsorted.add(slot);
  }

  private TableSlots slotsOf(Table table) {
    return Objects.requireNonNull(tables.get(table));
  }

  boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  /// Returns the latest version visible at the index, or null if the view should read RocksDB.
  @Nullable Version get(RowKey<?> key, long viewIndex) {
    Slot slot = slots.get(key);
    return slot == null ? null : slot.versionAt(viewIndex);
  }

  /// Returns the versions in a range that are visible at the index.
  Changes scan(RowRange<?> range, long viewIndex) {
    return new Changes(slotsOf(range.table()).from(range.from()), range, viewIndex);
  }

  /// Iterates over versions in key order.
  static final class Changes {
    private final Iterator<Slot> remaining;
    private final RowRange<?> range;
    private final long viewIndex;

    private Changes(Iterator<Slot> remaining, RowRange<?> range, long viewIndex) {
      this.remaining = remaining;
      this.range = range;
      this.viewIndex = viewIndex;
    }

    /// Returns the next version, or null at the end.
    @Nullable Version next() {
      while (remaining.hasNext()) {
        Slot slot = remaining.next();
        if (!range.contains(slot.key.bytes())) {
          return null;
        }
        Version visible = slot.versionAt(viewIndex);
        if (visible != null) {
          return visible;
        }
      }
      return null;
    }
  }

  /// Adds the net changes up to `index` to a batch and updates the row cache. Uses key order, which
  /// RocksDB inserts fastest. Called only by the writer.
  void addTo(WriteBatch batch, RowCache cache, long index) throws RocksDBException {
    cache.beginWrite(index);
    for (TableSlots tableSlots : tables.values()) {
      tableSlots.all.sort((one, other) -> one.key.compareTo(other.key));
      for (Slot slot : tableSlots.all) {
        Version last = slot.versionAt(index);
        if (last != null && !last.change.delete()) {
          byte[] value = RowCodec.encodeStored(last.index, last.change.body());
          cache.put(slot.key, value);
          batch.put(StoreView.Keys.of(slot.key), value);
        } else if (last != null && !slot.absentFromDatabase) {
          cache.remove(slot.key);
          batch.delete(StoreView.Keys.of(slot.key));
        }
      }
    }
  }
}
