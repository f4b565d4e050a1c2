package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Group commit: a single thread combines the queued writes into one batch and syncs it once.
final class CommitLoop implements AutoCloseable {
  private static final int MAX_WAITING = 1_024;
  private static final int MAX_BATCH_BYTES = 8 << 20;

  /// Sentinel that wakes the thread on close.
  private static final Waiting END =
      new Waiting((handles, batch) -> {}, totals -> {}, new CompletableFuture<>());

  private final ChunkDatabase database;
  private final ChunkTotals totals;
  private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(MAX_WAITING);
  private final Thread thread;
  private volatile boolean stopping;

  CommitLoop(ChunkDatabase database, ChunkTotals totals) {
    this.database = database;
    this.totals = totals;
    this.thread = Thread.ofPlatform().name("chunk-commit").start(this::run);
  }

  /// Queues a write. The future completes when it is durable, or fails with a {@link
  /// ChunkRefusedException}.
  ///
  /// @param effect applies the write to the totals
  CompletableFuture<Void> submit(Rows rows, Consumer<ChunkTotals> effect) {
    Waiting waiting = new Waiting(rows, effect, new CompletableFuture<>());
    if (stopping) {
      waiting.refuse(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    } else if (!queue.offer(waiting)) {
      waiting.refuse(
          new ChunkRefusedException(ErrorCode.BUSY, MAX_WAITING + " writes are already queued for this disk"));
    } else if (stopping && queue.remove(waiting)) {
      waiting.refuse(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    }
    return waiting.done;
  }

  int waiting() {
    return queue.size();
  }

  private void run() {
    while (!stopping || !queue.isEmpty()) {
      List<Waiting> taken = new ArrayList<>();
      try {
        Waiting first = queue.take();
        if (first.equals(END)) {
          continue;
        }
        taken.add(first);
        commit(taken);
      } catch (InterruptedException e) {
        // Interrupts are unexpected. Stop, but commit the queued writes first.
        stopping = true;
      } catch (ChunkRefusedException e) {
        refuse(taken, e);
      } catch (RuntimeException e) {
        ChunkRefusedException failure =
            new ChunkRefusedException(ErrorCode.INTERNAL, "a write failed: " + e, e);
        refuse(taken, failure);
      }
    }
  }

  private void commit(List<Waiting> taken) {
    boolean _ =
        database.change(
            handles -> {
              try (var _ = database.syncs().begin();
                  WriteBatch batch = new WriteBatch();
                  WriteOptions synced = new WriteOptions().setSync(true)) {
                taken.getFirst().rows.addTo(handles, batch);
                while (batch.getDataSize() < MAX_BATCH_BYTES && takeNext(taken)) {
                  taken.getLast().rows.addTo(handles, batch);
                }
                write(handles, synced, batch, taken);
              }
              return true;
            });
    taken.forEach(waiting -> waiting.done.complete(null));
  }

  /// Takes nothing once the disk is abandoned: an I/O thread that resumes later must not dequeue
  /// writes whose futures would never complete.
  private synchronized boolean takeNext(List<Waiting> taken) {
    return database.calls().givenUp().isEmpty() && queue.drainTo(taken, 1) == 1;
  }

  private void refuse(List<Waiting> taken, ChunkRefusedException reason) {
    List<Waiting> all;
    synchronized (this) {
      all = List.copyOf(taken);
    }
    all.forEach(waiting -> waiting.refuse(reason));
  }

  /// Writes under the totals' lock, so that rows and totals change atomically.
  private void write(
      ChunkDatabase.Handles handles, WriteOptions synced, WriteBatch batch, List<Waiting> taken)
      throws RocksDBException {
    totals.lock();
    boolean written = false;
    try {
      handles.db().write(synced, batch);
      taken.forEach(waiting -> waiting.effect.accept(totals));
      written = true;
    } finally {
      if (!written) {
        totals.lost();
      }
      totals.unlock();
    }
  }

  /// Commits the queued writes and stops the thread.
  @Override
  public void close() {
    stopping = true;
    boolean _ = queue.offer(END); // if the queue is full, the thread is awake anyway
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Adds one write to a batch.
  @FunctionalInterface
  interface Rows {
    void addTo(ChunkDatabase.Handles handles, WriteBatch batch) throws RocksDBException;
  }

  private record Waiting(Rows rows, Consumer<ChunkTotals> effect, CompletableFuture<Void> done) {
    void refuse(ChunkRefusedException reason) {
      done.completeExceptionally(reason);
    }
  }
}
