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

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int STORING_THREADS = 4;

  private final Set<ChunkReservation> holders = ConcurrentHashMap.newKeySet();

  /// Holds at most one task per reservation.
  private final Executor storing =
      Timers.daemons("skerry-idle-writers", STORING_THREADS, Integer.MAX_VALUE);

  private final Semaphore units;
  private final Semaphore unitsAhead;

  /// Read-ahead permits reserved for streams with no read in flight.
  private final int unitsForFirst;

  private final long bytes;
  private volatile long chunkEndedAt = System.nanoTime();

  public MemoryBudget(long bytes) {
    this.bytes = bytes;
    this.units = new Semaphore((int) Math.min(Integer.MAX_VALUE, bytes / UNIT), true);
    this.unitsAhead = new Semaphore(units.availablePermits() / 2);
    this.unitsForFirst = unitsAhead.availablePermits() / 4;
  }

  public long bytes() {
    return bytes;
  }

  /// Returns the increment, in bytes, by which a chunk reservation grows.
  public long step() {
    return bytes / STEPS;
  }

  void heldBy(ChunkReservation holder) {
    holders.add(holder);
  }

  void leftBy(ChunkReservation holder) {
    holders.remove(holder);
  }

  /// Starts flushing the chunks of idle writers in the background.
  public void reclaim() {
    for (ChunkReservation holder : holders) {
      if (holder.ask()) {
        storing.execute(holder::store);
      }
    }
  }

  boolean tryTake(long wanted) {
    return units.tryAcquire(units(wanted));
  }

  /// Acquires read-ahead memory without waiting. Paused streams keep theirs, so read-ahead is
  /// capped at half the budget, leaving enough to write a chunk.
  public boolean tryTakeAhead(long wanted) {
    if (!unitsAhead.tryAcquire(units(wanted))) {
      return false;
    }
    if (tryTake(wanted)) {
      return true;
    }
    unitsAhead.release(units(wanted));
    return false;
  }

  /// Like [#tryAcquireReadAhead], but leaves a reserve for streams with no read in flight.
  public boolean tryTakeFurther(long wanted) {
    return unitsAhead.availablePermits() - units(wanted) >= unitsForFirst && tryTakeAhead(wanted);
  }

  /// Returns whether more than half of the read-ahead budget is free.
  public boolean plentyAhead() {
    return unitsAhead.availablePermits() > 2 * unitsForFirst;
  }

  public void giveBackAhead(long taken) {
    giveBack(taken);
    unitsAhead.release(units(taken));
  }

  /// Waits for memory as long as other writers keep completing chunks.
  ///
  /// @param stallMillis gives up if no chunk completes for this long
  public boolean take(long wanted, long quietMillis) throws InterruptedException {
    return take(wanted, quietMillis, () -> true);
  }

  /// Like [#acquire], but does not wait for inactive writers, which may belong to the calling
  /// thread.
  boolean takeFromWriters(long wanted, long quietMillis) throws InterruptedException {
    return take(wanted, quietMillis, () -> holders.stream().anyMatch(ChunkReservation::working));
  }

  private boolean take(long wanted, long quietMillis, BooleanSupplier hope)
      throws InterruptedException {
    long quiet = TimeUnit.MILLISECONDS.toNanos(quietMillis);
    long begin = System.nanoTime();
    for (long left = quiet; left > 0; left = left(begin, quiet, System.nanoTime())) {
      reclaim();
      if (!hope.getAsBoolean()) {
        return tryTake(wanted);
      }
      if (units.tryAcquire(units(wanted), Math.min(left, LOOK_NANOS), TimeUnit.NANOSECONDS)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the remaining timeout of a wait that started at `startNanos`.
  long left(long begin, long quiet, long now) {
    long since = Math.max(0, chunkEndedAt - begin);
    return Math.min(since + quiet, MAX_WAIT_NANOS) - (now - begin);
  }

  public void giveBack(long taken) {
    if (taken >= CHUNK_BYTES) {
      chunkEndedAt = System.nanoTime();
    }
    units.release(units(taken));
  }

  /// Rounds up to the accounting unit. Rounded amounts can be acquired together and released
  /// separately.
  public static long rounded(long amount) {
    return (long) units(amount) * UNIT;
  }

  private static int units(long amount) {
    return (int) ((amount + UNIT - 1) / UNIT);
  }
}
