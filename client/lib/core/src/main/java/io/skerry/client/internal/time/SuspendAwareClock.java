package io.skerry.client.internal.time;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// A monotonic clock that includes system suspend. On Linux, `System.nanoTime()` stops during
/// suspend, while leases continue to expire.
public final class SuspendAwareClock {
  private static final long START_NANOS = System.nanoTime();
  private static final long START_MILLIS = System.currentTimeMillis();

  /// Smaller differences are not treated as clock steps, because the two clocks are not read
  /// atomically.
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final AtomicReference<SuspendTime> SUSPENDED =
      new AtomicReference<>(new SuspendTime(0, 0));

  /// @param aheadNanos current lead of the wall clock over the monotonic clock
  /// @param nanos total of all increases in that lead
  record SuspendTime(long aheadNanos, long nanos) {
    SuspendTime observe(long ahead) {
      if (ahead > aheadNanos) {
        return new SuspendTime(ahead, nanos + ahead - aheadNanos);
      }
      // Rebase after a backward step, which would otherwise mask a later suspend.
      return aheadNanos - ahead > STEP_NANOS ? new SuspendTime(ahead, nanos) : this;
    }
  }

  private SuspendAwareClock() {}

  /// Returns nanoseconds since a process-wide origin. A forward step of the wall clock counts as
  /// suspend, which only causes an extra lease check.
  public static long nanos() {
    while (true) {
      SuspendTime before = Objects.requireNonNull(SUSPENDED.get());
      // In this order, preemption between the two reads is not mistaken for suspend.
      long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - START_MILLIS);
      long awake = System.nanoTime() - START_NANOS;
      SuspendTime now = before.observe(wall - awake);
      if (now.equals(before) || SUSPENDED.compareAndSet(before, now)) {
        return START_NANOS + awake + now.nanos();
      }
    }
  }
}
