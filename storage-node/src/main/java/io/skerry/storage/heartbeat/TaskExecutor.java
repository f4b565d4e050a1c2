package io.skerry.storage.heartbeat;

import static java.util.Objects.requireNonNullElse;

import io.skerry.proto.pacing.BandwidthLimiter;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.PackReports;
import io.skerry.storage.transfer.ReplicaFetcher;
import io.skerry.transport.net.HeapBudget;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the tasks from heartbeats on a few threads. A task is dropped if its queue is full, because
/// the leader resends every task until it receives a result.
public final class TaskExecutor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TaskExecutor.class);

  /// Target number of active fetches. Nodes with more disks use one per disk.
  private static final int TARGET_FETCHES = 2;

  /// Each fetch may use 6 MiB of direct memory, whose limit equals the heap size.
  private static final int MAX_FETCHES =
      Math.clamp(HeapBudget.bytes() / (30 << 20), TARGET_FETCHES, 32);

  /// Small fetches are latency-bound and share fsyncs, so more of them run concurrently.
  private static final int TARGET_SMALL_FETCHES = 8;

  private static final int MAX_SMALL_FETCHES = 64;
  private static final int STORE_FETCHES = Math.min(8, MAX_FETCHES);
  private static final int SMALL_BYTES = 128 << 10;
  private static final int MAX_WAITING = 4_096;

  /// Enough concurrent deletes to share an fsync, but few enough to leave the commit queue
  /// available to writers.
  private static final int MAX_DELETES_IN_FLIGHT = 256;

  private static final long STOP_SECONDS = 5;

  private final ChunkStore store;
  private final ReplicaFetcher fetcher;
  private final MembershipView membership;
  private final Supplier<DiskSpace> space;
  private final TrafficCounters counters;
  private final CorruptReplicas corruptReplicas;
  private final BandwidthLimiter rateLimiter;
  private final FetchQueue fetches;
  private final FetchQueue smallFetches =
      new FetchQueue("fetch-small", new FetchConcurrency(TARGET_SMALL_FETCHES, MAX_SMALL_FETCHES));

  /// Separate, so that a slow external store does not delay repair from other nodes.
  private final FetchQueue storeFetches =
      new FetchQueue("fetch-store", new FetchConcurrency(STORE_FETCHES, STORE_FETCHES));

  private final ThreadPoolExecutor deletes = newPool("delete-", 1);
  private final ThreadPoolExecutor readBacks;
  private final Semaphore deletePermits = new Semaphore(MAX_DELETES_IN_FLIGHT);
  private final Set<ChunkId> inProgress = ConcurrentHashMap.newKeySet();

  /// The latest version of each queued fetch, since sources fail and capabilities expire while it
  /// waits.
  private final Map<ChunkId, ReplicationTask> queuedFetches = new ConcurrentHashMap<>();

  /// @param bytesPerSecond 0 for unlimited
  /// @param disks number of disks in the node
  public record FetchLimits(long bytesPerSecond, int disks) {}

  public TaskExecutor(
      ChunkStore store,
      ReplicaFetcher fetcher,
      MembershipView membership,
      Supplier<DiskSpace> space,
      TrafficCounters counters,
      CorruptReplicas corruptReplicas,
      FetchLimits limits) {
    this.rateLimiter = new BandwidthLimiter(limits.bytesPerSecond());
    this.fetches =
        new FetchQueue(
            "fetch", new FetchConcurrency(Math.max(TARGET_FETCHES, limits.disks()), MAX_FETCHES));
    this.readBacks = newPool("read-back-", limits.disks());
    this.store = store;
    this.fetcher = fetcher;
    this.membership = membership;
    this.space = space;
    this.counters = counters;
    this.corruptReplicas = corruptReplicas;
  }

  private static ThreadPoolExecutor newPool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /// Deletes a chunk asynchronously and adds the outcome to `results`.
  void delete(ChunkKey key, TaskResults results) {
    if (!inProgress.add(key.chunk())) {
      return;
    }
    try {
      deletes.execute(() -> runDelete(key, results));
    } catch (RejectedExecutionException e) {
      inProgress.remove(key.chunk()); // full or stopping; the leader resends the task
    }
  }

  /// Fetches a chunk asynchronously and adds its receipt to `results`.
  void fetch(ReplicationTask task, TaskResults results) {
    ChunkId chunk = task.key().chunk();
    if (queuedFetches.replace(chunk, task) != null || !inProgress.add(chunk)) {
      return;
    }
    queuedFetches.put(chunk, task);
    if (!queueFor(task)
        .offer(() -> runFetch(requireNonNullElse(queuedFetches.remove(chunk), task), results))) {
      queuedFetches.remove(chunk);
      inProgress.remove(chunk);
    }
  }

  private FetchQueue queueFor(ReplicationTask task) {
    if (task.needsStore()) {
      return storeFetches;
    }
    return task.length() <= SMALL_BYTES ? smallFetches : fetches;
  }

  /// Verifies a replica on disk asynchronously. One that is absent or does not match the task is
  /// reported as corrupt.
  void readBack(ReplicationTask task, TaskResults results) {
    if (!inProgress.add(task.key().chunk())) {
      return;
    }
    try {
      readBacks.execute(() -> runReadBack(task, results));
    } catch (RejectedExecutionException e) {
      inProgress.remove(task.key().chunk()); // full or stopping; the leader resends the task
    }
  }

  private void runReadBack(ReplicationTask task, TaskResults results) {
    try {
      store.find(task.key()).ifPresent(store::evictFromCache);
      if (store.findVerified(task).isEmpty()) {
        throw new ChunkRefusedException(
            ErrorCode.CHECKSUM_MISMATCH, task.key() + " is missing or corrupt");
      }
      results.add(task.key().chunk(), new TaskResults.ReadBack());
    } catch (RuntimeException e) {
      if (e instanceof ChunkRefusedException refusal
          && refusal.code() == ErrorCode.CHECKSUM_MISMATCH) {
        corruptReplicas.add(task.key());
      }
      recordFailure(task.key(), results, "read-back", e);
    } finally {
      inProgress.remove(task.key().chunk());
    }
  }

  private void runDelete(ChunkKey key, TaskResults results) {
    try {
      deletePermits.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // stopping; the leader resends the task
      inProgress.remove(key.chunk());
      return;
    }
    try {
      var _ =
          store
              .delete(key)
              .whenComplete((done, failure) -> onDeleteCompleted(key, results, failure));
    } catch (RuntimeException e) {
      onDeleteCompleted(key, results, e);
    }
  }

  private void onDeleteCompleted(ChunkKey key, TaskResults results, @Nullable Throwable failure) {
    deletePermits.release();
    if (failure == null) {
      counters.chunksDeleted().increment();
      corruptReplicas.remove(key);
      results.add(key.chunk(), new TaskResults.Deleted(key));
    } else {
      recordFailure(key, results, "delete", failure);
    }
    inProgress.remove(key.chunk());
  }

  private long runFetch(ReplicationTask task, TaskResults results) {
    long networkNanos = 0;
    long bytes = 0;
    try {
      if (fetcher.isDeferred(task)) {
        return 0;
      }
      if (!fetcher.hasLocalReplica(task) && !space.get().hasFreeSpace()) {
        // Heartbeats report the full disk. Existing chunks are still confirmed or replaced.
        return 0;
      }
      ReplicaFetcher.Fetched fetched =
          fetcher.fetch(task, node -> results.addRejection(task.key(), node));
      ChunkRecord chunk = fetched.chunk();
      networkNanos = fetched.networkNanos();
      bytes = task.length();
      corruptReplicas.remove(task.key());
      membership
          .serving()
          .ifPresent(member ->
              results.add(
                  task.key().chunk(),
                  new TaskResults.Fetched(
                      member.receipt(chunk, task.epoch(), CiphertextDigest.NONE))));
    } catch (RuntimeException e) {
      recordFailure(task.key(), results, "fetch", e);
    } finally {
      inProgress.remove(task.key().chunk());
    }
    try {
      rateLimiter.acquire(bytes);
    } catch (InterruptedIOException e) {
      // The node is stopping, and the thread stays interrupted.
    }
    return networkNanos;
  }

  private static void recordFailure(
      ChunkKey key, TaskResults results, String task, Throwable failure) {
    String reason = String.valueOf(failure.getMessage());
    log.atWarn()
        .addKeyValue("task", task)
        .addKeyValue("chunk", key)
        .addKeyValue("error", reason)
        .log("task failed");
    results.add(key.chunk(), new TaskResults.Failed(reason));
  }

  ChunkStore store() {
    return store;
  }

  CorruptReplicas corruptReplicas() {
    return corruptReplicas;
  }

  PackReports packReports() {
    return fetcher.packReports();
  }

  /// Returns the number of queued and running tasks.
  public int queued() {
    return inProgress.size();
  }

  public int activeFetches() {
    return fetches.running() + smallFetches.running() + storeFetches.running();
  }

  @Override
  public void close() {
    fetches.stop();
    smallFetches.stop();
    storeFetches.stop();
    deletes.shutdownNow();
    readBacks.shutdownNow();
    try {
      boolean terminated = fetches.awaitTermination(STOP_SECONDS);
      terminated &= smallFetches.awaitTermination(STOP_SECONDS);
      terminated &= storeFetches.awaitTermination(STOP_SECONDS);
      terminated &= deletes.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      terminated &= readBacks.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      if (!terminated) {
        log.warn("tasks still running at shutdown");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
