package io.skerry.metadata.raft;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Time without the long pauses of this process, for judging the silence of others: a server that
/// stood still could not hear them (ADR 0135). Never for a lease that it relies on itself.
public final class PauseAwareClock {
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// So much of each pause counts.
  private static final long MAX_PAUSE_NANOS = 3 * TICK_NANOS;

  private static final PauseAwareClock OF_PROCESS = new PauseAwareClock(System::nanoTime);

  static {
    Thread.ofPlatform().name("running-time").daemon().start(OF_PROCESS::tick);
  }

  private final LongSupplier nanoClock;
  private final AtomicReference<Look> last;

  private record Look(long nanos, long pausedNanos) {}

  PauseAwareClock(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.last = new AtomicReference<>(new Look(nanoClock.getAsLong(), 0));
  }

  /// Nanoseconds since a moment that is the same for the whole process.
  public static long nanos() {
    return OF_PROCESS.read();
  }

  /// Whoever reads first after a pause takes it out.
  long read() {
    while (true) {
      Look before = Objects.requireNonNull(last.get());
      long now = nanoClock.getAsLong();
      long gap = now - before.nanos();
      long paused = before.pausedNanos() + Math.max(0, gap - MAX_PAUSE_NANOS);
      if (gap < TICK_NANOS || last.compareAndSet(before, new Look(now, paused))) {
        return now - paused;
      }
    }
  }

  private void tick() {
    while (true) {
      LockSupport.parkNanos(TICK_NANOS);
      long _ = read();
    }
  }
}
