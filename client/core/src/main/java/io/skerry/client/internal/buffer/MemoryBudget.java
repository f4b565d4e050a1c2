package io.skerry.client.internal.buffer;

import io.skerry.client.internal.time.Timers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Bytes for file contents in flight, over all open files of a client. Nobody who holds some waits
/// for more: a holder takes what is free or ends what it has begun, so there is no deadlock.
public final class MemoryBudget {
  private static final int UNIT = 1024;

  /// A chunk that was stored gives back as much; ranges that are read take and give back less all
  /// the time, and those who wait get nothing of it.
  private static final long CHUNK_BYTES = 4 << 20;

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /// So many chunks are written at once at least, and not many more streams go to a storage node.
  private static final int STEPS = 16;

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int STORING_THREADS = 4;

  private final Set<ChunkReservation> holders = ConcurrentHashMap.newKeySet();

  /// Has a task for each holder at most.
  private final Executor storing =
      Timers.daemons("skerry-idle-writers", STORING_THREADS, Integer.MAX_VALUE);

  private final Semaphore units;
  private final Semaphore unitsAhead;

  /// Of those, for streams that have nothing under way.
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

  /// By how many bytes a chunk grows at a time.
  public long step() {
    return bytes / STEPS;
  }

  void heldBy(ChunkReservation holder) {
    holders.add(holder);
  }

  void leftBy(ChunkReservation holder) {
    holders.remove(holder);
  }

  /// Has the chunks of idle writers stored, without waiting for it.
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

  /// Takes bytes for what streams read. Those that pause keep theirs, so all of them together get
  /// half at most: a chunk that is written fits into the other half.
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

  /// The same for a stream that has a range under way: it leaves some for those that have none.
  public boolean tryTakeFurther(long wanted) {
    return unitsAhead.availablePermits() - units(wanted) >= unitsForFirst && tryTakeAhead(wanted);
  }

  /// Whether streams have left more than half of what they may take.
  public boolean plentyAhead() {
    return unitsAhead.availablePermits() > 2 * unitsForFirst;
  }

  public void giveBackAhead(long taken) {
    giveBack(taken);
    unitsAhead.release(units(taken));
  }

  /// Waits for so many bytes while others go on storing their chunks.
  ///
  /// @param quietMillis without a chunk that ends, after which there is no use in waiting
  public boolean take(long wanted, long quietMillis) throws InterruptedException {
    return take(wanted, quietMillis, () -> true);
  }

  /// The same, but not for writers that are not at work: the caller's thread may be theirs, too.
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

  /// How much longer somebody waits who began then.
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

  /// What so many bytes count for. Such amounts may be taken together and given back apart.
  public static long rounded(long amount) {
    return (long) units(amount) * UNIT;
  }

  private static int units(long amount) {
    return (int) ((amount + UNIT - 1) / UNIT);
  }
}
