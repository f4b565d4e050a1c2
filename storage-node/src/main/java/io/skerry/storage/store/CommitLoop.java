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

/// One thread that takes all waiting writes, makes one batch of them and syncs it once: the more
/// wait, the cheaper each one is.
final class CommitLoop implements AutoCloseable {
  private static final int MAX_WAITING = 1_024;
  private static final int MAX_BATCH_BYTES = 8 << 20;

  /// Wakes the thread at the end.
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

  /// Completes when the rows are durable, exceptionally with a {@link ChunkRefusedException}.
  ///
  /// @param effect what it does to the totals
  CompletableFuture<Void> submit(Rows rows, Consumer<ChunkTotals> effect) {
    Waiting waiting = new Waiting(rows, effect, new CompletableFuture<>());
    if (stopping) {
      waiting.refuse(new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    } else if (!queue.offer(waiting)) {
      waiting.refuse(
          new ChunkRefusedException(ErrorCode.BUSY, MAX_WAITING + " writes wait for the disk"));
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
        // nobody interrupts this thread on purpose: what waits is still to be written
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

  /// A deputy that has stayed behind takes nothing that nobody would answer.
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

  /// Rows and totals change together for whoever takes the lock.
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

  /// Writes what waits and ends.
  @Override
  public void close() {
    stopping = true;
    boolean _ = queue.offer(END); // a full queue wakes it as well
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
