package io.skerry.metadata.store;

import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.metadata.state.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/// A point-in-time view of the store: a RocksDB snapshot overlaid with buffered changes up to one
/// log index. Not thread-safe. Close it promptly, because it prevents compaction from dropping old
/// rows.
public final class StoreView implements View {
  private final SharedSnapshot snapshot;
  private final Database database;
  private final long index;
  private final AtomicBoolean closed = new AtomicBoolean();
  private boolean reusing;
  private @Nullable ReusedIterators reused;

  /// @param snapshot the view takes over one reference and releases it on close
  StoreView(SharedSnapshot snapshot) {
    this.snapshot = snapshot;
    this.database = snapshot.database();
    this.index = snapshot.index();
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    try {
      return get(key, snapshot.options());
    } catch (RocksDBException e) {
      throw database.readFailed(e);
    }
  }

  @Override
  public <R extends Row> Optional<Optional<R>> fromMemory(RowKey<R> key) {
    try {
      return Optional.of(get(key, snapshot.cacheOnlyOptions()));
    } catch (RocksDBException e) {
      return Optional.empty(); // a real error resurfaces in the subsequent disk read
    }
  }

  @SuppressWarnings("unchecked") // a RowKey<R> always maps to an R
  private <R extends Row> Optional<R> get(RowKey<R> key, ReadOptions options)
      throws RocksDBException {
    checkOpen();
    if (key.table() == Table.OUTCOME && database.outcomes().excludes(key.bytes())) {
      return Optional.empty();
    }
    UnflushedRows.Version changed = snapshot.unflushed().get(key, index);
    if (changed != null) {
      return (Optional<R>) changed.row();
    }
    if (!RowCache.isCacheable(key.table())) {
      return decode(key, database.rocks().get(options, Keys.of(key)));
    }
    Optional<RowCache.CachedRow> cached = database.rowCache().get(key, index);
    if (cached.isPresent()) {
      return (Optional<R>) cached.get().row();
    }
    byte[] value = database.rocks().get(options, Keys.of(key));
    return (Optional<R>) database.rowCache().decode(key, value, index).row();
  }

  /// Reads all keys in one database call, which is cheaper than separate lookups.
  @Override
  @SuppressWarnings("unchecked")
  public <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    checkOpen();
    if (keys.isEmpty()) {
      return List.of(); // RocksDB asserts that the key list is not empty
    }
    List<byte[]> rawKeys = new ArrayList<>(keys.size());
    keys.forEach(key -> rawKeys.add(Keys.of(key)));
    List<byte @Nullable []> values;
    try {
      values = SequentialMultiGet.values(database.rocks(), snapshot.options(), rawKeys);
    } catch (RocksDBException e) {
      throw database.readFailed(e);
    }
    List<Optional<R>> rows = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      UnflushedRows.Version changed = snapshot.unflushed().get(keys.get(i), index);
      if (changed != null) {
        rows.add((Optional<R>) changed.row());
      } else {
        // A multi-get returns null for an unreadable row too; only a single get reports the error.
        rows.add(values.get(i) == null ? get(keys.get(i)) : decode(keys.get(i), values.get(i)));
      }
    }
    return rows;
  }

  @SuppressWarnings("unchecked") // a RowKey<R> always maps to an R
  private static <R extends Row> Optional<R> decode(RowKey<R> key, byte @Nullable [] value) {
    return value == null
        ? Optional.empty()
        : Optional.of((R) RowCodec.decodeStored(key.table(), value));
  }

  /// Keeps iterators until the view is closed, which pins memtables and files. For a short-lived
  /// view with many scans, all on the calling thread.
  public void reuseIterators() {
    reusing = true;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    checkOpen();
    byte[] from = Keys.of(range.table(), range.from());
    byte[] upperBound = Keys.upperBound(Keys.of(range.table(), range.prefix()));
    if (snapshot.emptyRanges().contains(from, upperBound)) {
      return merge(null, range, limit);
    } else if (reusing) {
      reused = reused == null ? new ReusedIterators(snapshot) : reused;
      return scan(reused.upTo(range.table(), upperBound), range, from, upperBound, limit);
    }
    try (Slice end = new Slice(upperBound);
        ReadOptions bounded =
            new ReadOptions().setSnapshot(snapshot.snapshot()).setIterateUpperBound(end);
        RocksIterator iterator = database.rocks().newIterator(bounded)) {
      return scan(iterator, range, from, upperBound, limit);
    }
  }

  private <R extends Row> List<R> scan(
      RocksIterator iterator, RowRange<R> range, byte[] from, byte[] upperBound, int limit) {
    long startNanos = System.nanoTime();
    iterator.seek(from);
    boolean empty = !iterator.isValid();
    List<R> rows = merge(empty ? null : iterator, range, limit);
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw database.readFailed(e);
    }
    if (empty) {
      snapshot.emptyRanges().add(from, upperBound);
    }
    if (collectsTombstones(range)) {
      database.tombstones().onScan(from, upperBound, rows.size(), startNanos);
    }
    return rows;
  }

  /// Returns up to `limit` rows in key order. Buffered changes take precedence over stored rows.
  ///
  /// @param stored null if the database has no rows in the range
  @SuppressWarnings("unchecked") // a RowRange<R> contains only rows of type R
  private <R extends Row> List<R> merge(
      @Nullable RocksIterator stored, RowRange<R> range, int limit) {
    List<R> rows = new ArrayList<>();
    UnflushedRows.Changes changes = snapshot.unflushed().scan(range, index);
    UnflushedRows.Version changed = changes.next();
    while (rows.size() < limit && stored != null && stored.isValid()) {
      int order = changed == null ? 1 : compare(changed.key(), stored);
      if (changed == null || order > 0) {
        rows.add((R) RowCodec.decodeStored(range.table(), stored.value()));
      } else {
        changed.row().ifPresent(row -> rows.add((R) row));
        changed = changes.next();
      }
      if (order >= 0 && rows.size() < limit) {
        stored.next(); // only when needed: this may skip many tombstones
      }
    }
    for (; rows.size() < limit && changed != null; changed = changes.next()) {
      changed.row().ifPresent(row -> rows.add((R) row));
    }
    return rows;
  }

  private static int compare(byte[] key, RocksIterator stored) {
    byte[] fullKey = stored.key();
    return Arrays.compareUnsigned(key, 0, key.length, fullKey, 1, fullKey.length);
  }

  @Override
  public boolean isUnchanged(ListingDependencies listed) {
    checkOpen();
    return listed.index() <= index && database.lastChanges().isUnchanged(listed);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      Optional.ofNullable(reused).ifPresent(ReusedIterators::close);
      snapshot.release();
    }
  }

  private void checkOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the view is closed");
    }
  }

  /// Builds RocksDB keys. All tables share one key space and are prefixed with their table number.
  static final class Keys {
    private Keys() {}

    static byte[] of(RowKey<?> key) {
      return of(key.table(), key.bytes());
    }

    static byte[] of(Table table, byte[] key) {
      byte[] fullKey = new byte[1 + key.length];
      fullKey[0] = (byte) table.number();
      System.arraycopy(key, 0, fullKey, 1, key.length);
      return fullKey;
    }

    /// Returns the exclusive upper bound of the keys with a prefix, which must not be all 0xff
    /// bytes.
    static byte[] upperBound(byte[] prefix) {
      int last = prefix.length - 1;
      while (prefix[last] == (byte) 0xff) {
        last--;
      }
      byte[] end = Arrays.copyOf(prefix, last + 1);
      end[last]++;
      return end;
    }
  }

  /// Directories can be emptied, and a mirror deletes a snapshot and its history every second.
  /// Background tasks repeatedly scan tables from which completed work is deleted.
  private static boolean collectsTombstones(RowRange<?> range) {
    return switch (range.table()) {
      case DENTRY, SNAPSHOT, HISTORY -> range.prefix().length > 0;
      case DELETED_RESTORE_POINT, RETAINED_CHUNK, ERASURE_INDEX, TIER_INDEX -> true;
      case PLACED_CHUNK, PENDING_DELETION, MISSING_REPLICA -> true;
      case ALLOCATION -> range.prefix().length == 0;
      default -> false;
    };
  }
}
