package io.skerry.storage.cache;

import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.transfer.PackReader;
import io.skerry.storage.transfer.ReplicaReader;
import io.skerry.transport.cache.BlockFiles;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves chunks that this node does not store, from external stores and other sites.
///
/// Concurrent readers share one request to the origin. Its blocks then stay in memory for a short
/// time, and on disk if the node has a cache directory. Nothing here is trusted or durable, because
/// readers authenticate every block. Thread-safe.
public final class SiteCache implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SiteCache.class);

  /// Concurrent requests to each kind of origin. Each holds up to 4 MiB.
  private static final int MAX_REQUESTS = Math.clamp(HeapBudget.bytes() / (32 << 20), 4, 64);

  private static final int MAX_QUEUED = 256;
  private static final long MAX_RECENT_BYTES = Math.min(HeapBudget.bytes() / 16, 256L << 20);

  /// Requests end at a multiple of this size, so that small sequential reads share them.
  private static final int ALIGN_BYTES = 256 << 10;

  /// Charged for each fetch in addition to its blocks, which may be tiny.
  private static final long FETCH_OVERHEAD_BYTES = 1024;

  private final PackReader packs;
  private final ReplicaReader replicas;
  private final Optional<BlockFiles> disk;

  /// Separate pools, so that an outage of a store does not delay reads from other sites.
  private final ExecutorService storeRequests = newPool("cache-store-");

  private final ExecutorService siteRequests = newPool("cache-site-");
  private final LongAdder bytesServed = new LongAdder();
  private final LongAdder diskErrors = new LongAdder();
  private final AtomicBoolean diskFailing = new AtomicBoolean();

  /// Running and recent fetches by their first block. They do not overlap.
  private final NavigableMap<Position, Fetch> fetches =
      new TreeMap<>(Comparator.comparing(Position::chunk).thenComparingInt(Position::block));

  /// Completed fetches, oldest first.
  private final Deque<Fetch> recent = new ArrayDeque<>();

  private long recentBytes;

  private record Position(ChunkId chunk, int block) {}

  /// One request to an origin.
  ///
  /// @param end the first block after it
  private record Fetch(Position start, int end, CompletableFuture<EncryptedRun> blocks) {
    boolean contains(Position position) {
      return start.chunk().equals(position.chunk()) && position.block() < end;
    }

    long bytes() {
      return FETCH_OVERHEAD_BYTES + blocks.resultNow().payload().remaining();
    }
  }

  /// @param disk empty if the node has no cache directory
  public SiteCache(PackReader packs, ReplicaReader replicas, Optional<BlockFiles> disk) {
    this.packs = packs;
    this.replicas = replicas;
    this.disk = disk;
  }

  private static ExecutorService newPool(String name) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            MAX_REQUESTS,
            MAX_REQUESTS,
            30,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            Thread.ofPlatform().daemon().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /// Starts a read.
  ///
  /// @param end the first block that the caller does not need
  /// @param onProgress runs on any thread when [Reader#poll] should be called again; must not block
  public Reader open(ChunkOrigin origin, int end, Runnable onProgress) {
    return new Reader(origin, end, onProgress);
  }

  /// A sequential read of one chunk. Not thread-safe.
  public final class Reader {
    private final ChunkOrigin origin;
    private final int end;
    private final Runnable onProgress;
    private Optional<Fetch> current = Optional.empty();

    private Reader(ChunkOrigin origin, int end, Runnable onProgress) {
      this.origin = origin;
      this.end = end;
      this.onProgress = onProgress;
    }

    /// Returns between 1 and `count` blocks, or empty while they are being fetched. May read the
    /// cache directory, but never waits for the origin.
    ///
    /// @throws ChunkRefusedException `ORIGIN_UNAVAILABLE` if the fetch failed
    public Optional<EncryptedRun> poll(int first, int count) {
      Position position = new Position(origin.chunk(), first);
      if (current.filter(it -> it.contains(position)).isEmpty()) {
        current = find(position);
        if (current.isEmpty()) {
          Optional<EncryptedRun> cached = readDisk(origin, first, count);
          if (cached.isPresent()) {
            return cached.map(SiteCache.this::served);
          }
          current = Optional.of(findOrStart(origin, position, end));
        }
        if (!current.get().blocks().isDone()) {
          var _ = current.get().blocks().whenComplete((_, _) -> onProgress.run());
        }
      }
      Fetch fetch = current.orElseThrow();
      return switch (fetch.blocks().state()) {
        case RUNNING -> Optional.empty();
        case SUCCESS ->
            Optional.of(
                served(
                    fetch.blocks().resultNow().slice(first, Math.min(fetch.end(), first + count))));
        case FAILED, CANCELLED -> throw failure(fetch.blocks().exceptionNow());
      };
    }

    /// Returns the error for a fetch that has taken too long.
    public ChunkRefusedException timeout() {
      return new ChunkRefusedException(
          ErrorCode.ORIGIN_UNAVAILABLE, describe(origin) + " did not respond in time");
    }
  }

  private EncryptedRun served(EncryptedRun run) {
    bytesServed.add(run.payload().remaining());
    return run;
  }

  private static RuntimeException failure(Throwable cause) {
    return cause instanceof ChunkRefusedException
        ? new ChunkRefusedException(
            ErrorCode.ORIGIN_UNAVAILABLE, String.valueOf(cause.getMessage()), cause)
        : new IllegalStateException(cause);
  }

  /// Names the origin, for error messages.
  public String describe(ChunkOrigin origin) {
    return origin.packs().isEmpty() ? "the other site" : packs.describe(origin);
  }

  private synchronized Optional<Fetch> find(Position position) {
    return Optional.ofNullable(fetches.floorEntry(position))
        .map(Map.Entry::getValue)
        .filter(fetch -> fetch.contains(position));
  }

  private synchronized Fetch findOrStart(ChunkOrigin origin, Position start, int wantedEnd) {
    Optional<Fetch> existing = find(start);
    if (existing.isPresent()) {
      return existing.get();
    }
    int alignment = Math.max(1, ALIGN_BYTES / origin.blockBytes());
    int end = Math.min(Math.ceilDiv(wantedEnd, alignment) * alignment, origin.blocks());
    end = Math.min(end, start.block() + origin.blocksPerRequest());
    Position next = fetches.higherKey(start);
    if (next != null && next.chunk().equals(start.chunk())) {
      end = Math.min(end, next.block());
    }
    Fetch fetch = new Fetch(start, end, new CompletableFuture<>());
    try {
      (origin.packs().isEmpty() ? siteRequests : storeRequests).execute(() -> run(origin, fetch));
    } catch (RejectedExecutionException e) {
      throw new ChunkRefusedException(
          ErrorCode.ORIGIN_UNAVAILABLE, "too many reads are waiting for " + describe(origin), e);
    }
    fetches.put(start, fetch);
    return fetch;
  }

  private void run(ChunkOrigin origin, Fetch fetch) {
    int first = fetch.start().block();
    int count = fetch.end() - first;
    EncryptedRun run;
    try {
      run =
          origin.packs().isEmpty()
              ? replicas.read(origin, first, count)
              : packs.read(origin, first, count);
    } catch (RuntimeException e) {
      forget(fetch);
      fetch.blocks().completeExceptionally(e);
      return;
    }
    // Written first, so that an eviction for a corruption report cannot precede the write.
    writeDisk(origin, run);
    fetch.blocks().complete(run);
    retain(fetch);
  }

  private synchronized void forget(Fetch fetch) {
    fetches.remove(fetch.start(), fetch);
  }

  private synchronized void retain(Fetch fetch) {
    recent.add(fetch);
    recentBytes += fetch.bytes();
    while (recentBytes > MAX_RECENT_BYTES) {
      Fetch oldest = recent.remove();
      recentBytes -= oldest.bytes();
      forget(oldest);
    }
  }

  private Optional<EncryptedRun> readDisk(ChunkOrigin origin, int first, int count) {
    if (disk.isEmpty()) {
      return Optional.empty();
    }
    try {
      List<ByteBuffer> blocks =
          disk.get().read(range(origin, first, count), first).stream()
              .map(block -> ByteBuffer.wrap(block.bytes(), block.offset(), block.length()))
              .toList();
      return blocks.isEmpty() ? Optional.empty() : Optional.of(EncryptedRun.concat(first, blocks));
    } catch (IOException e) {
      onDiskError(e);
      return Optional.empty();
    }
  }

  private void writeDisk(ChunkOrigin origin, EncryptedRun run) {
    if (disk.isEmpty()) {
      return;
    }
    try {
      disk.get().write(range(origin, run.firstBlock(), run.checksums().size()), run.blocks());
      diskFailing.set(false);
    } catch (IOException e) {
      onDiskError(e);
    }
  }

  private static BlockFiles.BlockRange range(ChunkOrigin origin, int first, int count) {
    return new BlockFiles.BlockRange(origin.chunk(), first, count, origin.blockBytes());
  }

  /// Discards a chunk whose blocks a reader could not authenticate, and has its packs checked.
  public void evict(ChunkOrigin origin) {
    packs.suspect(origin);
    try {
      if (disk.isPresent()) {
        disk.get().delete(origin.chunk());
      }
    } catch (IOException e) {
      onDiskError(e);
    }
    synchronized (this) {
      fetches
          .subMap(new Position(origin.chunk(), 0), new Position(origin.chunk(), origin.blocks()))
          .clear();
    }
  }

  private void onDiskError(IOException failure) {
    diskErrors.increment();
    if (!diskFailing.getAndSet(true)) {
      log.atWarn().addKeyValue("error", failure.toString()).log("cannot use the cache directory");
    }
  }

  /// Adds the cache's metrics.
  public void registerMetrics(ServerMetrics metrics) {
    metrics.counter(
        "skerry_storage_proxied_bytes_total",
        "Encrypted bytes sent to readers for chunks that this node does not store.",
        bytesServed::sum);
    metrics.counter(
        "skerry_storage_store_read_bytes_total",
        "Bytes received from external stores, for readers and for repair.",
        packs::bytesRead);
    metrics.counter(
        "skerry_storage_cache_remote_bytes_total",
        "Bytes that the site cache received from other sites.",
        replicas::bytesRead);
    metrics.counter(
        "skerry_storage_cache_errors_total",
        "Failed accesses to the cache directory.",
        diskErrors::sum);
  }

  /// Interrupts the requests in progress.
  @Override
  public void close() {
    storeRequests.shutdownNow();
    siteRequests.shutdownNow();
  }
}
