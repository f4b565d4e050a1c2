package io.skerry.metadata.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.transport.net.HeapBudget;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// What was read lately of one database, decoded: a path is walked through the same few rows again
/// and again, and each costs RocksDB several microseconds; a name is looked for before it is made.
/// What is here has not changed in the database from its own index to now: whoever writes a row
/// changes it here first, so any view may have it that is not older and knows no [UnflushedRows] of
/// it.
///
/// What must never happen is that a reader puts in what it read before a change and the change does
/// not see it. So a change first says its index, then changes rows here; and a reader puts a row
/// in, under the lock of that one place, only if no newer index has been said. A change that finds
/// no reader at that work needs no locks to see what is here.
final class RowCache {
  /// The part of the heap that all databases of the process may take together.
  private static final long HEAP_PARTS = 8;

  /// What an entry takes beside its content, and how much larger content is decoded; generous.
  private static final int ENTRY_BYTES = 300;

  private static final int DECODED = 4;

  /// One for all, so that memory does not grow with the number of groups.
  private static final Cache<Place, Kept> SHARED =
      Caffeine.newBuilder()
          .maximumWeight(HeapBudget.bytes() / HEAP_PARTS)
          .weigher((Place place, Kept kept) -> kept.weight() + place.key().bytes().length)
          .executor(Runnable::run)
          .build();

  /// Hashes of keys that were read from a database lately, the doorkeeper of TinyLFU (Einziger,
  /// Friedman, Manes, 2017). Most rows are read once or twice, by a look and by the change that
  /// follows it, and would only be copied by the collector until they are pushed out. The lowest
  /// bit says that it was twice. Without a lock: a lost hash costs one read.
  private static final int[] SEEN = new int[1 << 16];

  /// Readers that are about to put a row in.
  private final AtomicInteger admitting = new AtomicInteger();

  /// Index of the entry whose rows were changed here last.
  private volatile long changing;

  private record Place(RowCache owner, RowKey<?> key) {
    // Caches are told apart by identity.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Place place && owner == place.owner && key.equals(place.key);
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(owner) + key.hashCode();
    }
  }

  /// What is known of a key.
  ///
  /// @param row empty: there is none
  /// @param index of the row's last change, or at which it was looked for
  record Kept(Optional<Row> row, long index, int weight) {
    static Kept of(Table table, byte[] value) {
      return new Kept(
          Optional.of(RowCodec.decodeStored(table, value)),
          RowCodec.storedIndex(table, value),
          ENTRY_BYTES + DECODED * value.length);
    }
  }

  /// Contents would push out what every path needs, and nobody looks for an outcome twice.
  static boolean keeps(Table table) {
    return table != Table.INLINE_BYTES && table != Table.OUTCOME;
  }

  /// What a view of this index shows under the key, if that is known here.
  Optional<Kept> get(RowKey<?> key, long view) {
    return Optional.ofNullable(SHARED.getIfPresent(new Place(this, key)))
        .filter(kept -> kept.index() <= view);
  }

  /// Decodes what a view of this index has read, and keeps it if it is still so and was read twice
  /// before.
  ///
  /// @param value null: there is no such row
  Kept decode(RowKey<?> key, byte @Nullable [] value, long view) {
    Kept kept =
        value == null ? new Kept(Optional.empty(), view, ENTRY_BYTES) : Kept.of(key.table(), value);
    Place place = new Place(this, key);
    if (seenTwice(place) && changing <= view) {
      admitting.incrementAndGet();
      try {
        SHARED.asMap().compute(place, (_, old) -> old == null && changing <= view ? kept : old);
      } finally {
        admitting.decrementAndGet();
      }
    }
    return kept;
  }

  private static boolean seenTwice(Place place) {
    int hash = place.hashCode();
    int slot = (hash ^ (hash >>> Short.SIZE)) & (SEEN.length - 1);
    int once = hash << 1;
    int last = SEEN[slot];
    SEEN[slot] = (last & ~1) == once ? once | 1 : once;
    return last == (once | 1);
  }

  /// Whether a change may pass over a place: who comes to it later sees the change's index.
  private boolean vacant(Place place) {
    return admitting.get() == 0 && !SHARED.asMap().containsKey(place);
  }

  /// Rows of entries up to this index are about to be written; each is then changed here.
  void begin(long index) {
    changing = index;
  }

  void remove(RowKey<?> key) {
    Place place = new Place(this, key);
    if (keeps(key.table()) && !vacant(place)) {
      SHARED.invalidate(place);
    }
  }

  /// Changes a row if it is here: who reads it now and then will do so again.
  void put(RowKey<?> key, byte[] value) {
    Place place = new Place(this, key);
    if (!keeps(key.table()) || vacant(place)) {
      return;
    }
    // Not computeIfPresent: that looks without the lock first, and misses what is being put in.
    SHARED.asMap().compute(place, (_, old) -> old == null ? null : Kept.of(key.table(), value));
  }

  /// Takes everything out; the database is closed.
  void clear() {
    begin(Long.MAX_VALUE);
    SHARED.asMap().keySet().removeIf(place -> place.owner() == this);
  }
}
