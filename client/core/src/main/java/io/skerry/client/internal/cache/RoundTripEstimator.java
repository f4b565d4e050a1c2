package io.skerry.client.internal.cache;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Estimates the round-trip time to the leader from lease renewals. Uses the minimum of recent
/// samples, so that server load is not mistaken for network latency.
final class RoundTripEstimator {
  static final int SAMPLES = 8;

  /// Above this round-trip time, latency outweighs the processing cost of a request.
  private static final long FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final long[] samples = new long[SAMPLES];
  private int next;
  private volatile long leastNanos;
  private volatile boolean far;

  /// @param usableNanos validity of a renewal, measured from when it is sent
  synchronized void took(long nanos, long usableNanos) {
    samples[next] = nanos;
    next = (next + 1) % SAMPLES;
    leastNanos = Arrays.stream(samples).min().orElseThrow();
    far = leastNanos >= FAR_NANOS && leastNanos + MIN_PAUSE_NANOS <= usableNanos;
  }

  /// Returns whether prefetching is worthwhile. False until there are enough samples, and if
  /// latency is so high that the lease lapses between renewals, which would waste prefetched
  /// responses.
  boolean far() {
    return far;
  }

  /// Returns half the validity that remains when a renewal's response arrives, so that the next one
  /// arrives in time. If none remains, renewing faster would not help.
  long pauseNanos(long usableNanos) {
    long left = usableNanos - leastNanos;
    return Math.max(MIN_PAUSE_NANOS, (left > 0 ? left : usableNanos) / 2);
  }
}
