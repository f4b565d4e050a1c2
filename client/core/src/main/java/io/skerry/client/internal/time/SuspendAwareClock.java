package io.skerry.client.internal.time;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Time that passes while the machine sleeps, too. System.nanoTime() stands still then on Linux,
/// though leases run out.
public final class SuspendAwareClock {
  private static final long START_NANOS = System.nanoTime();
  private static final long START_MILLIS = System.currentTimeMillis();

  /// Less than this is no step of the clock: the two are not read at the same moment.
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final AtomicReference<Sleep> SLEEP = new AtomicReference<>(new Sleep(0, 0));

  /// @param aheadNanos by which the time of day has gone on longer
  /// @param nanos the sum of all that it has gained
  record Sleep(long aheadNanos, long nanos) {
    Sleep seeing(long ahead) {
      if (ahead > aheadNanos) {
        return new Sleep(ahead, nanos + ahead - aheadNanos);
      }
      // A clock that is set back must not hide as much of later sleep.
      return aheadNanos - ahead > STEP_NANOS ? new Sleep(ahead, nanos) : this;
    }
  }

  private SuspendAwareClock() {}

  /// Nanoseconds since a moment that is the same for the whole process. A time of day that is set
  /// forward counts as sleep: then leases are asked about once too often.
  public static long nanos() {
    while (true) {
      Sleep before = Objects.requireNonNull(SLEEP.get());
      // In this order a thread that is held up between the two sees no gain.
      long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - START_MILLIS);
      long awake = System.nanoTime() - START_NANOS;
      Sleep now = before.seeing(wall - awake);
      if (now.equals(before) || SLEEP.compareAndSet(before, now)) {
        return START_NANOS + awake + now.nanos();
      }
    }
  }
}
