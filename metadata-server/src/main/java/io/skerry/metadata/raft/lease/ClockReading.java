package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A simultaneous reading of the monotonic clock and the wall clock. Comparing the two detects a
/// system suspend, during which one of them may stop.
///
/// @param monotonicNanos comparable only within this process
public record ClockReading(long monotonicNanos, long wallMillis) {
  public static ClockReading now() {
    return new ClockReading(System.nanoTime(), System.currentTimeMillis());
  }

  ClockReading minusNanos(long nanos) {
    return new ClockReading(
        monotonicNanos - nanos, wallMillis - TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  /// Returns the nanoseconds elapsed since an earlier reading, by the monotonic clock.
  long since(ClockReading earlier) {
    return monotonicNanos - earlier.monotonicNanos;
  }

  /// Returns the drift between the two clocks since an earlier reading, in nanoseconds.
  long driftSince(ClockReading earlier) {
    long wall = TimeUnit.MILLISECONDS.toNanos(wallMillis - earlier.wallMillis);
    return Math.abs(since(earlier) - wall);
  }

  /// Compares by the monotonic clock.
  public boolean isAfter(ClockReading other) {
    return since(other) > 0;
  }

  /// Returns whether at most `age` has elapsed since `earlier` on both clocks. The monotonic clock
  /// may have stopped, and the wall clock may have been set back.
  public boolean isWithin(Duration age, ClockReading earlier) {
    return since(earlier) <= age.toNanos() && wallMillis - earlier.wallMillis <= age.toMillis() + 1;
  }
}
