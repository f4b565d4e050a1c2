package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Removes the blocks of bulk chunks that have no row any more. Each chunk is a file of its own,
/// which is dropped whole: no tombstone, no compaction. One thread takes all that wait, so that
/// they share one synced change of the database's list of files.
final class DropLoop implements AutoCloseable {
  private static final int WAITING_MAX = 1_024;
  private static final long IDLE_SECONDS = 10;
  private static final long STOP_SECONDS = 5;

  private final ChunkDatabase database;
  private final CommitLoop commits;
  private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(WAITING_MAX);
  private final ThreadPoolExecutor executor;

  DropLoop(ChunkDatabase database, CommitLoop commits) {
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

  /// Whether a file may hold blocks of the chunk. Looking for them opens the file of the next
  /// chunk, whose damage is neither this one's nor the disk's.
  static boolean present(ChunkDatabase.Handles handles, ChunkKey key) throws RocksDBException {
    try (var blocks = handles.db().newIterator(handles.bulk())) {
      blocks.seek(ChunkKeys.block(key, 0));
      blocks.status();
      return blocks.isValid()
          && Arrays.compareUnsigned(blocks.key(), ChunkKeys.behindLastBlock(key)) < 0;
    } catch (RocksDBException e) {
      Status.Code code = e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
      if (code != Status.Code.Corruption && code != Status.Code.IOError) {
        throw e;
      }
      return true;
    }
  }

  /// Completes when no block is left, exceptionally with a {@link ChunkRefusedException}.
  CompletableFuture<Void> submit(ChunkKey key) {
    Waiting waiting = new Waiting(key, new CompletableFuture<>());
    if (!queue.offer(waiting)) {
      waiting.refuse(
          new ChunkRefusedException(ErrorCode.BUSY, WAITING_MAX + " deletions wait for the disk"));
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
      List<Waiting> left = database.change(handles -> dropFiles(handles, taken));
      taken.stream().filter(one -> !left.contains(one)).forEach(one -> one.done.complete(null));
      left.forEach(this::dropBlocks);
    } catch (ChunkRefusedException e) {
      taken.forEach(waiting -> waiting.refuse(e));
    } catch (RuntimeException e) {
      // Somebody waits for each of them, and only so many may wait.
      ChunkRefusedException failure =
          new ChunkRefusedException(ErrorCode.INTERNAL, "files were not dropped: " + e, e);
      taken.forEach(waiting -> waiting.refuse(failure));
    }
  }

  /// @return those of which blocks are left, in a file that holds others too
  private static List<Waiting> dropFiles(ChunkDatabase.Handles handles, List<Waiting> taken)
      throws RocksDBException {
    List<byte[]> ranges = new ArrayList<>();
    for (Waiting waiting : taken) {
      ranges.add(ChunkKeys.block(waiting.key, 0));
      ranges.add(ChunkKeys.behindLastBlock(waiting.key));
    }
    handles.db().deleteFilesInRanges(handles.bulk(), ranges, false);
    List<Waiting> left = new ArrayList<>();
    for (Waiting waiting : taken) {
      if (present(handles, waiting.key)) {
        left.add(waiting);
      }
    }
    return left;
  }

  private void dropBlocks(Waiting waiting) {
    var _ =
        commits
            .submit(
                (handles, batch) ->
                    batch.deleteRange(
                        handles.bulk(),
                        ChunkKeys.block(waiting.key, 0),
                        ChunkKeys.behindLastBlock(waiting.key)),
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
    void refuse(ChunkRefusedException why) {
      done.completeExceptionally(why);
    }
  }
}
