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
  private static final PendingWrite END =
      new PendingWrite((handles, batch) -> {}, totals -> {}, new CompletableFuture<>());

  private final ChunkDatabase database;
  private final ChunkTotals totals;
  private final BlockingQueue<PendingWrite> queue = new ArrayBlockingQueue<>(MAX_WAITING);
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
    PendingWrite pending = new PendingWrite(rows, effect, new CompletableFuture<>());
    if (stopping) {
      pending.fail(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    } else if (!queue.offer(pending)) {
      pending.fail(
          new ChunkRefusedException(
              ErrorCode.BUSY, MAX_WAITING + " writes are already queued for this disk"));
    } else if (stopping && queue.remove(pending)) {
      pending.fail(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    }
    return pending.done;
  }

  int queued() {
    return queue.size();
  }

  private void run() {
    while (!stopping || !queue.isEmpty()) {
      List<PendingWrite> writes = new ArrayList<>();
      try {
        PendingWrite first = queue.take();
        if (first.equals(END)) {
          continue;
        }
        writes.add(first);
        commit(writes);
      } catch (InterruptedException e) {
        // Interrupts are unexpected. Stop, but commit the queued writes first.
        stopping = true;
      } catch (ChunkRefusedException e) {
        fail(writes, e);
      } catch (RuntimeException e) {
        ChunkRefusedException failure =
            new ChunkRefusedException(ErrorCode.INTERNAL, "a write failed: " + e, e);
        fail(writes, failure);
      }
    }
  }

  private void commit(List<PendingWrite> writes) {
    boolean _ =
        database.write(
            handles -> {
              try (var _ = database.syncs().begin();
                  WriteBatch batch = new WriteBatch();
                  WriteOptions synced = new WriteOptions().setSync(true)) {
                writes.getFirst().rows.addTo(handles, batch);
                while (batch.getDataSize() < MAX_BATCH_BYTES && takeNext(writes)) {
                  writes.getLast().rows.addTo(handles, batch);
                }
                write(handles, synced, batch, writes);
              }
              return true;
            });
    writes.forEach(pending -> pending.done.complete(null));
  }

  /// Takes nothing once the disk is abandoned: an I/O thread that resumes later must not dequeue
  /// writes whose futures would never complete.
  private synchronized boolean takeNext(List<PendingWrite> writes) {
    return database.calls().abandonReason().isEmpty() && queue.drainTo(writes, 1) == 1;
  }

  private void fail(List<PendingWrite> writes, ChunkRefusedException reason) {
    List<PendingWrite> all;
    synchronized (this) {
      all = List.copyOf(writes);
    }
    all.forEach(pending -> pending.fail(reason));
  }

  /// Writes under the totals' lock, so that rows and totals change atomically.
  private void write(
      ChunkDatabase.Handles handles,
      WriteOptions synced,
      WriteBatch batch,
      List<PendingWrite> writes)
      throws RocksDBException {
    totals.lock();
    boolean written = false;
    try {
      long startNanos = System.nanoTime();
      handles.db().write(synced, batch);
      database.latency().sync().recordSince(startNanos);
      writes.forEach(pending -> pending.effect.accept(totals));
      written = true;
    } finally {
      if (!written) {
        totals.invalidate();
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

  private record PendingWrite(
      Rows rows, Consumer<ChunkTotals> effect, CompletableFuture<Void> done) {
    void fail(ChunkRefusedException reason) {
      done.completeExceptionally(reason);
    }
  }
}
