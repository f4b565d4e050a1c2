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

/// What entries have changed since the database was written last, as of each of them (ADR 0109).
/// Directories, sessions and counters change with every entry, and outcomes come and go: the
/// database gets only what is left of that. One thread adds, any may read. Keys are put in order by
/// who scans their table, so an entry is applied without comparing any.
final class UnflushedRows {
  /// Some thousand changes: they are written before those who were answered come back.
  static final int MAX_BYTES = 512 << 10;

  /// What a change takes beside its key and value.
  private static final int CHANGE_BYTES = 100;

  private final Map<RowKey<?>, Slot> slots = new ConcurrentHashMap<>(MAX_BYTES / CHANGE_BYTES / 2);
  private final Map<Table, Order> orders = new EnumMap<>(Table.class);
  private long bytes;

  UnflushedRows() {
    for (Table table : Table.values()) {
      orders.put(table, new Order());
    }
  }

  /// A row as one entry has left it.
  static final class Version {
    private final long index;
    private final EncodedChange change;
    private final @Nullable Version before;

    /// Without a lock: rows are immutable, and who misses it decodes it again.
    private @Nullable Row row;

    private Version(long index, EncodedChange change, @Nullable Version before) {
      this.index = index;
      this.change = change;
      this.before = before;
      this.row = change.row();
    }

    /// In its table.
    byte[] key() {
      return change.key();
    }

    /// Empty if it is deleted.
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

    /// Whether the database is known not to have the key.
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
    /// As they came, which is in sorted runs. Of the thread that adds.
    private final List<Slot> all = new ArrayList<>();

    private final Queue<Slot> unsorted = new ConcurrentLinkedQueue<>();
    private final ConcurrentSkipListMap<byte[], Slot> sorted =
        new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /// Under the lock, so that nobody goes on while a slot is in neither of the two.
    synchronized Iterator<Slot> from(byte[] key) {
      for (Slot slot = unsorted.poll(); slot != null; slot = unsorted.poll()) {
        sorted.put(slot.key.bytes(), slot);
      }
      return sorted.tailMap(key).values().iterator();
    }
  }

  /// Views of lower indexes do not see it.
  ///
  /// @param change of one row
  /// @param unstored whether the database is known not to have the key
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

  /// Whether it is time to write them.
  boolean full() {
    return bytes >= MAX_BYTES;
  }

  /// The last change of a key that a view shows; null if it shows what the database has.
  @Nullable Version get(RowKey<?> key, long view) {
    Slot slot = slots.get(key);
    return slot == null ? null : slot.at(view);
  }

  /// The same for all keys of a range.
  Changes in(RowRange<?> range, long view) {
    return new Changes(order(range.table()).from(range.from()), range, view);
  }

  /// In the order of their keys.
  static final class Changes {
    private final Iterator<Slot> rest;
    private final RowRange<?> range;
    private final long view;

    private Changes(Iterator<Slot> rest, RowRange<?> range, long view) {
      this.rest = rest;
      this.range = range;
      this.view = view;
    }

    /// Null at the end.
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

  /// Adds what is left of all changes up to an entry, in the order of keys, which the database
  /// takes fastest, and tells its cache. By the thread that adds.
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
