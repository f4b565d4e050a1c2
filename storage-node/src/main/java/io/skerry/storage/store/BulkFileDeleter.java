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
  private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(MAX_WAITING);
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
    Waiting waiting = new Waiting(key, new CompletableFuture<>());
    if (!queue.offer(waiting)) {
      waiting.refuse(
          new ChunkRefusedException(ErrorCode.BUSY, MAX_WAITING + " deletes are already queued for this disk"));
      return waiting.done;
    }
    try {
      executor.execute(this::drop);
    } catch (RejectedExecutionException e) {
      if (queue.remove(waiting)) {
        waiting.refuse(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e));
      }
    }
    return waiting.done;
  }

  private void drop() {
    List<Waiting> taken = new ArrayList<>();
    if (queue.drainTo(taken) == 0) {
      return; // an earlier run drained the queue
    }
    try {
      Map<ChunkKey, List<BulkFamily>> left = dropFiles(taken.stream().map(Waiting::key).toList());
      taken.forEach(waiting -> dropBlocks(waiting, left.getOrDefault(waiting.key, List.of())));
    } catch (ChunkRefusedException e) {
      taken.forEach(waiting -> waiting.refuse(e));
    } catch (RuntimeException e) {
      // Complete every future, or the callers would never release their permits.
      ChunkRefusedException failure =
          new ChunkRefusedException(ErrorCode.INTERNAL, "cannot delete bulk files: " + e, e);
      taken.forEach(waiting -> waiting.refuse(failure));
    }
  }

  /// Makes one disk call per family, because a single call for all of them could be mistaken for a
  /// hung disk.
  ///
  /// @return for each chunk, the families in which blocks remain in a shared file
  private Map<ChunkKey, List<BulkFamily>> dropFiles(List<ChunkKey> keys) {
    Map<ChunkKey, List<BulkFamily>> left = new HashMap<>();
    for (BulkFamily family : database.use(handles -> handles.bulk().holdersOfAny(keys))) {
      for (ChunkKey key : database.change(_ -> family.dropFiles(keys))) {
        left.computeIfAbsent(key, _ -> new ArrayList<>()).add(family);
      }
    }
    return left;
  }

  private void dropBlocks(Waiting waiting, List<BulkFamily> families) {
    if (families.isEmpty()) {
      waiting.done.complete(null);
      return;
    }
    var _ =
        commits
            .submit(
                (handles, batch) -> {
                  for (BulkFamily family : families) {
                    batch.deleteRange(
                        family.handle(),
                        ChunkKeys.block(waiting.key, 0),
                        ChunkKeys.behindLastBlock(waiting.key));
                  }
                },
                counted -> {})
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    waiting.done.complete(null);
                  } else {
                    waiting.done.completeExceptionally(failure);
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

  private record Waiting(ChunkKey key, CompletableFuture<Void> done) {
    void refuse(ChunkRefusedException reason) {
      done.completeExceptionally(reason);
    }
  }
}
