package io.skerry.daemon.runtime;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Aligns periodic work to the multiples of its interval on the monotonic clock, so that it shares
/// wake-ups. On an idle server, a wake-up costs more than most tasks do.
public final class Ticks {
  private Ticks() {}

  /// Returns the time until the next multiple of the interval: positive, and at most the interval.
  public static long nanosUntilNext(Duration interval) {
    return nanosUntilNext(interval, System.nanoTime());
  }

  /// @param nowNanos a reading of the monotonic clock
  public static long nanosUntilNext(Duration interval, long nowNanos) {
    return interval.toNanos() - Math.floorMod(nowNanos, interval.toNanos());
  }

  /// Runs a task at every multiple of the interval, until it throws or the timer is shut down. Runs
  /// that were missed during a pause follow it in quick succession.
  public static void schedule(ScheduledExecutorService timer, Duration interval, Runnable task) {
    var _ =
        timer.scheduleAtFixedRate(
            task, nanosUntilNext(interval), interval.toNanos(), TimeUnit.NANOSECONDS);
  }
}
