package io.skerry.metadata.raft;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// A monotonic clock that excludes long pauses of this process. Used for failure detection, because
/// a paused server cannot receive heartbeats (ADR 0027). Must never be used for a lease that this
/// server itself relies on.
public final class PauseAwareClock {
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Maximum time by which a single pause advances the clock.
  private static final long MAX_PAUSE_NANOS = 3 * TICK_NANOS;

  private static final PauseAwareClock INSTANCE = new PauseAwareClock(System::nanoTime);

  static {
    Thread.ofPlatform().name("pause-aware-clock").daemon().start(INSTANCE::tick);
  }

  private final LongSupplier nanoClock;
  private final AtomicReference<Sample> last;

  private record Sample(long nanos, long pausedNanos) {}

  PauseAwareClock(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.last = new AtomicReference<>(new Sample(nanoClock.getAsLong(), 0));
  }

  /// Returns nanoseconds since an arbitrary process-wide origin.
  public static long nanos() {
    return INSTANCE.read();
  }

  /// The first read after a pause detects and subtracts it.
  long read() {
    while (true) {
      Sample before = Objects.requireNonNull(last.get());
      long now = nanoClock.getAsLong();
      long gap = now - before.nanos();
      long paused = before.pausedNanos() + Math.max(0, gap - MAX_PAUSE_NANOS);
      if (gap < TICK_NANOS || last.compareAndSet(before, new Sample(now, paused))) {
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
