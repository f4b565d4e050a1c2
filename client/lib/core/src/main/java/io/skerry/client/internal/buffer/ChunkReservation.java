package io.skerry.client.internal.buffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The memory reserved for a chunk being written, and its writer's activity. Threads that need
/// memory wait only for active writers and trigger a flush of idle ones (ADR 0022). One thread at a
/// time may modify a reservation; any thread may read its activity.
public final class ChunkReservation {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A writer counts as active for this long after filling a frame, which excludes very slow
  /// writers.
  private static final long ACTIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final MemoryBudget budget;
  private final AtomicBoolean flushRequested = new AtomicBoolean();
  private volatile Runnable flushAction = () -> {};
  private volatile boolean active;
  private volatile long lastActiveNanos = System.nanoTime();
  private volatile Thread writerThread = Thread.currentThread();
  private volatile long frameFilledNanos = lastActiveNanos - ACTIVE_NANOS;
  private long bytes;

  public ChunkReservation(MemoryBudget budget) {
    this.budget = budget;
  }

  /// Sets the action that another thread runs to flush the idle chunk under memory pressure.
  public void onMemoryPressure(Runnable flushAction) {
    this.flushAction = flushAction;
  }

  public boolean isReserved() {
    return bytes > 0;
  }

  /// Reserves more bytes if they are available immediately.
  public boolean tryReserve(long amount) {
    return budget.tryAcquire(amount) && recordReserved(amount);
  }

  /// Reserves more bytes, waiting like [MemoryBudget#acquire].
  public boolean reserve(long amount, long stallMillis) throws InterruptedException {
    return budget.acquire(amount, stallMillis) && recordReserved(amount);
  }

  /// Reserves more bytes, waiting only while an active writer may release some.
  public boolean reserveWhileWritersActive(long amount, long stallMillis)
      throws InterruptedException {
    return budget.acquireWhileWritersActive(amount, stallMillis) && recordReserved(amount);
  }

  private boolean recordReserved(long amount) {
    bytes += amount;
    budget.register(this);
    return true;
  }

  public void release() {
    if (isReserved()) {
      budget.release(bytes); // release first: a waiter that sees no holder retries once
      budget.unregister(this);
      bytes = 0;
    }
  }

  public void beginWork() {
    writerThread = Thread.currentThread();
    active = true;
  }

  public void frameFilled() {
    frameFilledNanos = System.nanoTime();
  }

  public void endWork() {
    lastActiveNanos = System.nanoTime();
    active = false;
  }

  /// Returns whether the chunk can make progress while the current thread waits.
  boolean isActive() {
    return active
        || flushRequested.get()
        || (!writerThread.equals(Thread.currentThread())
            && System.nanoTime() - frameFilledNanos < ACTIVE_NANOS);
  }

  public boolean isIdle() {
    return !active && System.nanoTime() - lastActiveNanos >= IDLE_NANOS;
  }

  /// Returns true if the chunk is idle and the caller must now run [#flush].
  boolean tryClaimFlush() {
    return isIdle() && flushRequested.compareAndSet(false, true);
  }

  void flush() {
    try {
      flushAction.run();
    } finally {
      flushRequested.set(false);
    }
  }
}
