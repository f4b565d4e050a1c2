package io.skerry.metadata.store;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/// RocksDB's memory and threads. All metadata groups of a process share the cache and the threads,
/// so that these are independent of the number of groups. Thread-safe.
public final class StoreResources {
  private static final long MIN_SHARD_BYTES = 4 << 20;
  private static final int MAX_SHARDS = 64;

  private static final AtomicReference<@Nullable Shared> CONFIGURED = new AtomicReference<>();

  record Shared(Cache blockCache, long writeBufferBytes, int backgroundJobs) {}

  private StoreResources() {}

  /// Sets the sizes for the life of the process. Has no effect once they are set.
  public static synchronized void initialize(
      long cacheBytes, long writeBufferBytes, int backgroundJobs) {
    if (CONFIGURED.get() == null) {
      CONFIGURED.set(create(cacheBytes, writeBufferBytes, backgroundJobs));
    }
  }

  static Shared get() {
    Shared shared = CONFIGURED.get();
    return shared == null ? Offline.SHARED : shared;
  }

  /// For tools that open a store without a server's configuration.
  private static final class Offline {
    static final Shared SHARED = create(32 << 20, 8 << 20, 2);
  }

  private static Shared create(long cacheBytes, long writeBufferBytes, int backgroundJobs) {
    NativeLibrary.load();
    int shards = Integer.highestOneBit(Math.clamp(cacheBytes / MIN_SHARD_BYTES, 1, MAX_SHARDS));
    return new Shared(
        new LRUCache(cacheBytes, Integer.numberOfTrailingZeros(shards)),
        writeBufferBytes,
        backgroundJobs);
  }
}
