package io.skerry.client.internal.cache;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// How far away the leader is, by the renewals of a lease. The fastest of the last few counts, so
/// that a busy server does not seem far.
final class RoundTripEstimator {
  static final int SAMPLES = 8;

  /// From here on a question costs more by waiting than by anybody's work.
  private static final long FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final long[] samples = new long[SAMPLES];
  private int next;
  private volatile long leastNanos;
  private volatile boolean far;

  /// @param usableNanos for how long a renewal counts, from when it is sent
  synchronized void took(long nanos, long usableNanos) {
    samples[next] = nanos;
    next = (next + 1) % SAMPLES;
    leastNanos = Arrays.stream(samples).min().orElseThrow();
    far = leastNanos >= FAR_NANOS && leastNanos + MIN_PAUSE_NANOS <= usableNanos;
  }

  /// Whether asking ahead pays. Not before there are enough samples, nor so far away that the lease
  /// has gaps: the answers would be asked for twice.
  boolean far() {
    return far;
  }

  /// Between renewals: half of what is left of one when its answer has come, so that the next is
  /// there in time. Where nothing is left, haste is of no use.
  long pauseNanos(long usableNanos) {
    long left = usableNanos - leastNanos;
    return Math.max(MIN_PAUSE_NANOS, (left > 0 ? left : usableNanos) / 2);
  }
}
