package io.skerry.client.internal.buffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// What one chunk that is being written has of a client's memory, and whether its writer is at work
/// on it: others wait only for writers that are, and have the chunks of idle ones stored (ADR
/// 0090). Changed by one thread at a time, looked at by any.
public final class ChunkReservation {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A writer who has filled a frame within this is still at work; one who trickles is not.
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

  /// @param store run on another thread when the chunk is idle and somebody lacks memory
  public void whenWanted(Runnable store) {
    this.store = store;
  }

  public boolean held() {
    return bytes > 0;
  }

  /// Takes more if it is free now.
  public boolean tryTake(long more) {
    return budget.tryTake(more) && taken(more);
  }

  /// The same, waiting as {@link MemoryBudget#take} does.
  public boolean take(long more, long quietMillis) throws InterruptedException {
    return budget.take(more, quietMillis) && taken(more);
  }

  /// The same, as long as somebody is at work who will give some back.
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
      budget.giveBack(bytes); // first: a waiter that finds no holder looks once more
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

  /// Whether the chunk is on its way to an end while this thread waits.
  boolean working() {
    return working
        || asked.get()
        || (!worker.equals(Thread.currentThread()) && System.nanoTime() - filledAt < BREAK_NANOS);
  }

  public boolean idle() {
    return !working && System.nanoTime() - workedAt >= IDLE_NANOS;
  }

  /// Whether the caller is the one to run {@link #store}.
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
