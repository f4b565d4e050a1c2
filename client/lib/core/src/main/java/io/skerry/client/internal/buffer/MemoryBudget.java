package io.skerry.client.internal.buffer;

import io.skerry.client.internal.time.Timers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Limits the memory for in-flight data across all open files of a client. To avoid deadlock, a
/// holder never waits for more: it takes what is free or finishes its current work. Thread-safe.
public final class MemoryBudget {
  private static final int UNIT = 1024;

  /// Minimum release that counts as a completed chunk, and thus as progress. Reads constantly
  /// release smaller amounts, which do not help waiters.
  private static final long CHUNK_BYTES = 4 << 20;

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /// Minimum number of chunks that can be written concurrently; also roughly bounds the streams per
  /// storage node.
  private static final int STEPS = 16;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int FLUSH_THREADS = 4;

  private final Set<ChunkReservation> holders = ConcurrentHashMap.newKeySet();

  /// Holds at most one task per reservation.
  private final Executor flushExecutor =
      Timers.newPool("skerry-idle-writers", FLUSH_THREADS, Integer.MAX_VALUE);

  private final Semaphore units;
  private final Semaphore readAheadUnits;

  /// Read-ahead permits reserved for streams with no read in flight.
  private final int firstReadReserve;

  private final long bytes;
  private volatile long lastProgressNanos = System.nanoTime();

  public MemoryBudget(long bytes) {
    this.bytes = bytes;
    this.units = new Semaphore((int) Math.min(Integer.MAX_VALUE, bytes / UNIT), true);
    this.readAheadUnits = new Semaphore(units.availablePermits() / 2);
    this.firstReadReserve = readAheadUnits.availablePermits() / 4;
  }

  public long bytes() {
    return bytes;
  }

  /// Returns the increment, in bytes, by which a chunk reservation grows.
  public long step() {
    return bytes / STEPS;
  }

  void register(ChunkReservation holder) {
    holders.add(holder);
  }

  void unregister(ChunkReservation holder) {
    holders.remove(holder);
  }

  /// Starts flushing the chunks of idle writers in the background.
  public void flushIdleWriters() {
    for (ChunkReservation holder : holders) {
      if (holder.tryClaimFlush()) {
        flushExecutor.execute(holder::flush);
      }
    }
  }

  boolean tryAcquire(long amount) {
    return units.tryAcquire(units(amount));
  }

  /// Acquires read-ahead memory without waiting. Paused streams keep theirs, so read-ahead is
  /// capped at half the budget, leaving enough to write a chunk.
  public boolean tryAcquireReadAhead(long amount) {
    if (!readAheadUnits.tryAcquire(units(amount))) {
      return false;
    }
    if (tryAcquire(amount)) {
      return true;
    }
    readAheadUnits.release(units(amount));
    return false;
  }

  /// Like [#tryAcquireReadAhead], but leaves a reserve for streams with no read in flight.
  public boolean tryAcquireExtraReadAhead(long amount) {
    return readAheadUnits.availablePermits() - units(amount) >= firstReadReserve
        && tryAcquireReadAhead(amount);
  }

  /// Returns whether more than half of the read-ahead budget is free.
  public boolean hasReadAheadHeadroom() {
    return readAheadUnits.availablePermits() > 2 * firstReadReserve;
  }

  public void releaseReadAhead(long amount) {
    release(amount);
    readAheadUnits.release(units(amount));
  }

  /// Waits for memory as long as other writers keep completing chunks.
  ///
  /// @param stallMillis gives up if no chunk completes for this long
  public boolean acquire(long amount, long stallMillis) throws InterruptedException {
    return acquire(amount, stallMillis, () -> true);
  }

  /// Like [#acquire], but does not wait for inactive writers, which may belong to the calling
  /// thread.
  boolean acquireWhileWritersActive(long amount, long stallMillis) throws InterruptedException {
    return acquire(
        amount, stallMillis, () -> holders.stream().anyMatch(ChunkReservation::isActive));
  }

  private boolean acquire(long amount, long stallMillis, BooleanSupplier keepWaiting)
      throws InterruptedException {
    long stallNanos = TimeUnit.MILLISECONDS.toNanos(stallMillis);
    long startNanos = System.nanoTime();
    for (long remaining = stallNanos;
        remaining > 0;
        remaining = remainingNanos(startNanos, stallNanos, System.nanoTime())) {
      flushIdleWriters();
      if (!keepWaiting.getAsBoolean()) {
        return tryAcquire(amount);
      }
      if (units.tryAcquire(units(amount), Math.min(remaining, POLL_NANOS), TimeUnit.NANOSECONDS)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the remaining timeout of a wait that started at `startNanos`.
  long remainingNanos(long startNanos, long stallNanos, long now) {
    long since = Math.max(0, lastProgressNanos - startNanos);
    return Math.min(since + stallNanos, MAX_WAIT_NANOS) - (now - startNanos);
  }

  public void release(long amount) {
    if (amount >= CHUNK_BYTES) {
      lastProgressNanos = System.nanoTime();
    }
    units.release(units(amount));
  }

  /// Rounds up to the accounting unit. Rounded amounts can be acquired together and released
  /// separately.
  public static long roundUp(long amount) {
    return (long) units(amount) * UNIT;
  }

  private static int units(long amount) {
    return (int) ((amount + UNIT - 1) / UNIT);
  }
}
