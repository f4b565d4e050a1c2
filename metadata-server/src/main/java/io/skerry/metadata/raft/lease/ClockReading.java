package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// One moment on two clocks. A machine that was suspended shows on their difference: one clock may
/// have stood still while the other went on.
///
/// @param monotonicNanos comparable within this process only
public record ClockReading(long monotonicNanos, long wallMillis) {
  /// The present moment of this process.
  public static ClockReading now() {
    return new ClockReading(System.nanoTime(), System.currentTimeMillis());
  }

  /// The moment so many nanoseconds earlier.
  ClockReading before(long nanos) {
    return new ClockReading(
        monotonicNanos - nanos, wallMillis - TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  /// Nanoseconds since an earlier moment, by the monotonic clock.
  long since(ClockReading earlier) {
    return monotonicNanos - earlier.monotonicNanos;
  }

  /// How far the two clocks have moved apart since an earlier moment.
  long apartSince(ClockReading earlier) {
    long wall = TimeUnit.MILLISECONDS.toNanos(wallMillis - earlier.wallMillis);
    return Math.abs(since(earlier) - wall);
  }

  /// Whether this is later than another moment, by the monotonic clock.
  public boolean isAfter(ClockReading other) {
    return since(other) > 0;
  }

  /// Whether an earlier moment is at most so long ago, by both clocks: the monotonic one may have
  /// stood still, the other one may have been set back.
  public boolean isWithin(Duration age, ClockReading earlier) {
    return since(earlier) <= age.toNanos() && wallMillis - earlier.wallMillis <= age.toMillis() + 1;
  }
}
