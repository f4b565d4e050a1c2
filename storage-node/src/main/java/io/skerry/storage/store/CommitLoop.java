package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.CommitGroup;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.limit.FairQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.RocksDBException;

/// Group commit: a single thread appends the queued small chunks to one segment and syncs it, and
/// then writes their rows and all other queued changes in one synced batch. Users get equal shares
/// of the bytes.
final class CommitLoop implements CommitGroup.Log, AutoCloseable {
  private static final int MAX_WAITING = 1_024;
  private static final int MAX_BATCH_BYTES = 8 << 20;

  /// Sentinel that wakes the thread on close.
  private static final Pending END = new PendingChange(_ -> {}, new CompletableFuture<>());

  private final ChunkDatabase database;
  private final Segments segments;
  private final FairQueue<Pending> queue = new FairQueue<>(MAX_WAITING, Pending::user);
  private final Thread thread;
  private volatile boolean stopping;

  /// A change of the index.
  @FunctionalInterface
  interface Change {
    void applyTo(IndexUpdate update) throws RocksDBException;
  }

  private sealed interface Pending {
    default String user() {
      return FairQueue.SERVERS;
    }

    void fail(RuntimeException reason);
  }

  private record PendingChange(Change change, CompletableFuture<Void> done) implements Pending {
    @Override
    public void fail(RuntimeException reason) {
      done.completeExceptionally(reason);
    }
  }

  /// Takes one place in the queue, so that a few batches cannot fill it.
  private record PendingChunks(String user, List<CommitGroup.Entry> entries) implements Pending {
    @Override
    public void fail(RuntimeException reason) {
      entries.forEach(entry -> entry.done().completeExceptionally(reason));
    }
  }

  CommitLoop(ChunkDatabase database, Segments segments) {
    this.database = database;
    this.segments = segments;
    this.thread = Thread.ofPlatform().name("chunk-commit").start(this::run);
  }

  /// Queues a change. The future completes when it is durable, or fails with a {@link
  /// ChunkRefusedException}.
  CompletableFuture<Void> submit(Change change) {
    PendingChange pending = new PendingChange(change, new CompletableFuture<>());
    enqueue(pending);
    return pending.done();
  }

  @Override
  public void submit(List<CommitGroup.Entry> chunks) {
    enqueue(new PendingChunks(FairExecutor.currentUser(), chunks));
  }

  private void enqueue(Pending pending) {
    if (!queue.offer(pending)) {
      fail(
          List.of(pending),
          new ChunkRefusedException(
              ErrorCode.BUSY, MAX_WAITING + " writes are already queued for this disk"));
    } else if (stopping && queue.withdraw(pending)) {
      fail(
          List.of(pending),
          new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping"));
    }
  }

  int queued() {
    return queue.size();
  }

  private void run() {
    while (!stopping) {
      try {
        Optional.ofNullable(queue.poll(Long.MAX_VALUE)).ifPresent(this::commitBatch);
      } catch (InterruptedException e) {
        stopping = true; // unexpected; commit the queued writes first
      }
    }
    for (Pending next = queue.poll(); next != null; next = queue.poll()) {
      commitBatch(next);
    }
  }

  private void commitBatch(Pending first) {
    List<PendingChange> changes = new ArrayList<>();
    List<CommitGroup.Entry> chunks = new ArrayList<>();
    long bytes = 0;
    Pending next = first;
    while (next != null && !next.equals(END)) {
      switch (next) {
        case PendingChange change -> changes.add(change);
        case PendingChunks group -> {
          chunks.addAll(group.entries());
          long size = group.entries().stream().mapToLong(it -> it.chunk().length()).sum();
          queue.charge(group, size);
          bytes += size;
        }
      }
      boolean full = bytes >= MAX_BATCH_BYTES || changes.size() + chunks.size() >= MAX_WAITING;
      next = full ? null : queue.poll();
    }
    Optional<SegmentWriter> segment = chunks.isEmpty() ? Optional.empty() : append(chunks, changes);
    boolean committed = !changes.isEmpty() && commit(changes);
    segment.ifPresent(writer -> segments.release(writer, committed));
    if (committed) {
      changes.forEach(pending -> pending.done().complete(null));
    }
  }

  /// Makes the chunks' blocks durable and adds their rows to `changes`. A failure affects only the
  /// chunks, so that deletions succeed on a full disk.
  ///
  /// @return the segment to release once the rows are committed
  private Optional<SegmentWriter> append(
      List<CommitGroup.Entry> chunks, List<PendingChange> changes) {
    Optional<SegmentWriter> segment = Optional.empty();
    try {
      SegmentWriter writer = segments.acquire();
      segment = Optional.of(writer);
      List<PendingChange> rows = new ArrayList<>();
      for (CommitGroup.Entry pending : chunks) {
        writer.append(pending.blocks());
        StoredChunk stored = new StoredChunk(pending.chunk(), writer.endChunk());
        rows.add(new PendingChange(update -> update.add(stored), pending.done()));
      }
      writer.sync();
      changes.addAll(rows);
    } catch (RuntimeException e) {
      fail(List.of(new PendingChunks(FairQueue.SERVERS, chunks)), e);
    }
    return segment;
  }

  private boolean commit(List<PendingChange> changes) {
    try (var _ = database.syncs().begin()) {
      return database.write(handles -> {
        IndexUpdate update = new IndexUpdate(handles);
        for (PendingChange pending : changes) {
          pending.change().applyTo(update);
        }
        long startNanos = System.nanoTime();
        update.commit();
        database.latency().sync().recordSince(startNanos);
        return true;
      });
    } catch (RuntimeException e) {
      fail(changes, e);
      return false;
    }
  }

  private static void fail(List<? extends Pending> writes, RuntimeException cause) {
    RuntimeException reason =
        cause instanceof ChunkRefusedException
            ? cause
            : new ChunkRefusedException(ErrorCode.INTERNAL, "a write failed: " + cause, cause);
    writes.forEach(pending -> pending.fail(reason));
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
}
