package io.skerry.client.internal.buffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The memory reserved for a chunk being written, and its writer's activity. Threads that need
/// memory wait only for active writers and trigger a flush of idle ones (ADR 0090). One thread at a
/// time may modify a reservation; any thread may read its activity.
public final class ChunkReservation {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A writer counts as active for this long after filling a frame, which excludes very slow
  /// writers.
  private static final long BREAK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final MemoryBudget budget;
  private final AtomicBoolean asked = new AtomicBoolean();
  private volatile Runnable store = () -> {};
  private volatile boolean working;
  private volatile long workedAt = System.nanoTime();
  private volatile Thread worker = Thread.currentThread();
  private volatile long filledAt = workedAt - BREAK_NANOS;
  private long bytes;

  public ChunkReservation(MemoryBudget budget) {
    this.budget = budget;
  }

  /// Sets the action that another thread runs to flush the idle chunk under memory pressure.
  public void whenWanted(Runnable store) {
    this.store = store;
  }

  public boolean held() {
    return bytes > 0;
  }

  /// Reserves more bytes if they are available immediately.
  public boolean tryTake(long more) {
    return budget.tryTake(more) && taken(more);
  }

  /// Reserves more bytes, waiting like [MemoryBudget#acquire].
  public boolean take(long more, long quietMillis) throws InterruptedException {
    return budget.take(more, quietMillis) && taken(more);
  }

  /// Reserves more bytes, waiting only while an active writer may release some.
  public boolean takeFromWriters(long more, long quietMillis) throws InterruptedException {
    return budget.takeFromWriters(more, quietMillis) && taken(more);
  }

  private boolean taken(long more) {
    bytes += more;
    budget.heldBy(this);
    return true;
  }

  public void giveBack() {
    if (held()) {
      budget.giveBack(bytes); // release first: a waiter that sees no holder retries once
      budget.leftBy(this);
      bytes = 0;
    }
  }

  public void beginWork() {
    worker = Thread.currentThread();
    working = true;
  }

  public void frameFilled() {
    filledAt = System.nanoTime();
  }

  public void endWork() {
    workedAt = System.nanoTime();
    working = false;
  }

  /// Returns whether the chunk can make progress while the current thread waits.
  boolean working() {
    return working
        || asked.get()
        || (!worker.equals(Thread.currentThread()) && System.nanoTime() - filledAt < BREAK_NANOS);
  }

  public boolean idle() {
    return !working && System.nanoTime() - workedAt >= IDLE_NANOS;
  }

  /// Returns true if the chunk is idle and the caller must now run [#flush].
  boolean ask() {
    return idle() && asked.compareAndSet(false, true);
  }

  void store() {
    try {
      store.run();
    } finally {
      asked.set(false);
    }
  }
}
