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

/// Removes the blocks of bulk chunks that have no row any more. Each chunk is a file of its own,
/// which is dropped whole: no tombstone, no compaction. One thread takes all that wait, so that
/// those of a family share one synced change of its list of files.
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

  /// Completes when no block is left, exceptionally with a {@link ChunkRefusedException}.
  CompletableFuture<Void> submit(ChunkKey key) {
    Waiting waiting = new Waiting(key, new CompletableFuture<>());
    if (!queue.offer(waiting)) {
      waiting.refuse(
          new ChunkRefusedException(ErrorCode.BUSY, MAX_WAITING + " deletions wait for the disk"));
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
      return; // an earlier run took them along
    }
    try {
      Map<ChunkKey, List<BulkFamily>> left = dropFiles(taken.stream().map(Waiting::key).toList());
      taken.forEach(waiting -> dropBlocks(waiting, left.getOrDefault(waiting.key, List.of())));
    } catch (ChunkRefusedException e) {
      taken.forEach(waiting -> waiting.refuse(e));
    } catch (RuntimeException e) {
      // Somebody waits for each of them, and only so many may wait.
      ChunkRefusedException failure =
          new ChunkRefusedException(ErrorCode.INTERNAL, "files were not dropped: " + e, e);
      taken.forEach(waiting -> waiting.refuse(failure));
    }
  }

  /// A call for each family: all of them together may take as long as a disk that hangs.
  ///
  /// @return where blocks are left, in a file that holds others too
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

  /// Drops what waits and ends. What comes later is refused; whoever ordered it does so again.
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
