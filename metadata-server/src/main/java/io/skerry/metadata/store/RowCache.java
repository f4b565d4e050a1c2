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

/// Caches decoded rows and negative lookups of one database. Path resolution reads the same few
/// rows repeatedly, and each RocksDB read costs several microseconds.
///
/// Invariant: a cached row has not changed in the database since its index, because the writer
/// updates the cache first. A view may use the row if the view is not older and has no
/// [UnflushedRows] version of it.
///
/// A reader must never insert a stale row unnoticed by a concurrent write. The writer therefore
/// publishes its index before updating the cache, and a reader inserts, under the per-key lock,
/// only if no index newer than its view has been published. While no reader is inserting, the
/// writer can test for a key without locking.
final class RowCache {
  /// All databases of the process share one eighth of the heap.
  private static final long HEAP_DIVISOR = 8;

  /// Conservative estimates of the per-entry overhead and of the growth of a row when decoded.
  private static final int ENTRY_BYTES = 300;

  private static final int DECODED_SIZE_FACTOR = 4;

  /// Shared by all groups, so that memory use is independent of the number of groups.
  private static final Cache<CacheKey, CachedRow> SHARED =
      Caffeine.newBuilder()
          .maximumWeight(HeapBudget.bytes() / HEAP_DIVISOR)
          .weigher((CacheKey cacheKey, CachedRow cached) ->
              cached.weight() + cacheKey.key().bytes().length)
          .executor(Runnable::run)
          .build();

  /// Hashes of recently read keys, as in the TinyLFU doorkeeper (Einziger, Friedman, Manes, 2017).
  /// Most rows are read only by one lookup and the mutation that follows it, so caching them would
  /// just add garbage collection work. The lowest bit marks a second read. Unsynchronized, because
  /// a lost update costs only one read.
  private static final int[] SEEN = new int[1 << 16];

  /// Number of readers that are inserting a row.
  private final AtomicInteger admitting = new AtomicInteger();

  /// The index most recently published by the writer.
  private volatile long writeIndex;

  private record CacheKey(RowCache owner, RowKey<?> key) {
    // Owners are compared by identity.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof CacheKey cacheKey
          && owner == cacheKey.owner
          && key.equals(cacheKey.key);
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(owner) + key.hashCode();
    }
  }

  /// The cached result of a lookup.
  ///
  /// @param row empty if the row does not exist
  /// @param index the index of the row's last change, or of the view that found it absent
  record CachedRow(Optional<Row> row, long index, int weight) {
    static CachedRow of(Table table, byte[] value) {
      return new CachedRow(
          Optional.of(RowCodec.decodeStored(table, value)),
          RowCodec.storedIndex(table, value),
          ENTRY_BYTES + DECODED_SIZE_FACTOR * value.length);
    }
  }

  /// Inline data would evict the rows needed for path resolution, and outcomes are rarely reread.
  static boolean isCacheable(Table table) {
    return table != Table.INLINE_BYTES && table != Table.OUTCOME;
  }

  /// Returns the cached result for a key if it is valid for a view at this index.
  Optional<CachedRow> get(RowKey<?> key, long viewIndex) {
    return Optional.ofNullable(SHARED.getIfPresent(new CacheKey(this, key)))
        .filter(cached -> cached.index() <= viewIndex);
  }

  /// Decodes a value read by a view, and caches it if it is still current and was read twice
  /// before.
  ///
  /// @param value null if the row does not exist
  CachedRow decode(RowKey<?> key, byte @Nullable [] value, long viewIndex) {
    CachedRow cached =
        value == null
            ? new CachedRow(Optional.empty(), viewIndex, ENTRY_BYTES)
            : CachedRow.of(key.table(), value);
    CacheKey cacheKey = new CacheKey(this, key);
    if (seenTwice(cacheKey) && writeIndex <= viewIndex) {
      admitting.incrementAndGet();
      try {
        SHARED
            .asMap()
            .compute(cacheKey, (_, old) -> old == null && writeIndex <= viewIndex ? cached : old);
      } finally {
        admitting.decrementAndGet();
      }
    }
    return cached;
  }

  private static boolean seenTwice(CacheKey cacheKey) {
    int hash = cacheKey.hashCode();
    int slot = (hash ^ (hash >>> Short.SIZE)) & (SEEN.length - 1);
    int once = hash << 1;
    int last = SEEN[slot];
    SEEN[slot] = (last & ~1) == once ? once | 1 : once;
    return last == (once | 1);
  }

  /// Returns whether the writer may skip this key. Any later reader sees the published index.
  private boolean isAbsent(CacheKey cacheKey) {
    return admitting.get() == 0 && !SHARED.asMap().containsKey(cacheKey);
  }

  /// Publishes the index of an upcoming write. The writer must then put or remove each changed row.
  void beginWrite(long index) {
    writeIndex = index;
  }

  void remove(RowKey<?> key) {
    CacheKey cacheKey = new CacheKey(this, key);
    if (isCacheable(key.table()) && !isAbsent(cacheKey)) {
      SHARED.invalidate(cacheKey);
    }
  }

  /// Updates a row if it is cached, since it is likely to be read again.
  void put(RowKey<?> key, byte[] value) {
    CacheKey cacheKey = new CacheKey(this, key);
    if (!isCacheable(key.table()) || isAbsent(cacheKey)) {
      return;
    }
    // computeIfPresent would check without locking first and miss a concurrent insert.
    SHARED
        .asMap()
        .compute(cacheKey, (_, old) -> old == null ? null : CachedRow.of(key.table(), value));
  }

  /// Evicts all rows of this database when it closes.
  void clear() {
    beginWrite(Long.MAX_VALUE);
    SHARED.asMap().keySet().removeIf(cacheKey -> cacheKey.owner() == this);
  }
}
