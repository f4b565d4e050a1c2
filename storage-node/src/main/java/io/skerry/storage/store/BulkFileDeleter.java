package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Deletes the blocks of bulk chunks whose rows are gone. Each chunk has its own SST file, which is
/// dropped without tombstones or compaction. A single thread batches the queued deletes, so that
/// those in one family share a manifest sync.
final class BulkFileDeleter implements AutoCloseable {
  private static final int MAX_WAITING = 1_024;
  private static final long IDLE_SECONDS = 10;
  private static final long STOP_SECONDS = 5;

  private final ChunkDatabase database;
  private final CommitLoop commits;
  private final BlockingQueue<PendingDelete> queue = new ArrayBlockingQueue<>(MAX_WAITING);
  private final ThreadPoolExecutor executor;

  BulkFileDeleter(ChunkDatabase database, CommitLoop commits) {
    this.database = database;
    this.commits = commits;
    this.executor =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("chunk-drop").factory());
    executor.allowCoreThreadTimeOut(true);
  }

  /// Queues a delete. The future completes when no block remains, or fails with a {@link
  /// ChunkRefusedException}.
  CompletableFuture<Void> submit(ChunkKey key) {
    PendingDelete pending = new PendingDelete(key, new CompletableFuture<>());
    if (!queue.offer(pending)) {
      pending.fail(
          new ChunkRefusedException(
              ErrorCode.BUSY, MAX_WAITING + " deletes are already queued for this disk"));
      return pending.done;
    }
    try {
      executor.execute(this::processQueue);
    } catch (RejectedExecutionException e) {
      if (queue.remove(pending)) {
        pending.fail(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e));
      }
    }
    return pending.done;
  }

  private void processQueue() {
    List<PendingDelete> deletes = new ArrayList<>();
    if (queue.drainTo(deletes) == 0) {
      return; // an earlier run drained the queue
    }
    try {
      Map<ChunkKey, List<BulkFamily>> remaining =
          dropFiles(deletes.stream().map(PendingDelete::key).toList());
      deletes.forEach(
          pending -> dropBlocks(pending, remaining.getOrDefault(pending.key, List.of())));
    } catch (ChunkRefusedException e) {
      deletes.forEach(pending -> pending.fail(e));
    } catch (RuntimeException e) {
      // Complete every future, or the callers would never release their permits.
      ChunkRefusedException failure =
          new ChunkRefusedException(ErrorCode.INTERNAL, "cannot delete bulk files: " + e, e);
      deletes.forEach(pending -> pending.fail(failure));
    }
  }

  /// Makes one disk call per family, because a single call for all of them could be mistaken for a
  /// hung disk.
  ///
  /// @return for each chunk, the families in which blocks remain in a shared file
  private Map<ChunkKey, List<BulkFamily>> dropFiles(List<ChunkKey> keys) {
    Map<ChunkKey, List<BulkFamily>> remaining = new HashMap<>();
    for (BulkFamily family : database.use(handles -> handles.bulk().mayContainAny(keys))) {
      for (ChunkKey key : database.write(_ -> family.dropFiles(keys))) {
        remaining.computeIfAbsent(key, _ -> new ArrayList<>()).add(family);
      }
    }
    return remaining;
  }

  private void dropBlocks(PendingDelete pending, List<BulkFamily> families) {
    if (families.isEmpty()) {
      pending.done.complete(null);
      return;
    }
    var _ =
        commits
            .submit(
                (handles, batch) -> {
                  for (BulkFamily family : families) {
                    batch.deleteRange(
                        family.handle(),
                        ChunkKeys.block(pending.key, 0),
                        ChunkKeys.blockUpperBound(pending.key));
                  }
                },
                totals -> {})
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    pending.done.complete(null);
                  } else {
                    pending.done.completeExceptionally(failure);
                  }
                });
  }

  /// Finishes the queued deletes and stops. Later deletes are rejected, and the leader resends
  /// them.
  @Override
  public void close() {
    executor.shutdown();
    try {
      boolean _ = executor.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private record PendingDelete(ChunkKey key, CompletableFuture<Void> done) {
    void fail(ChunkRefusedException reason) {
      done.completeExceptionally(reason);
    }
  }
}
