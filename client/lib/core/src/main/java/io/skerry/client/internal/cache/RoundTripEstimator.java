package io.skerry.client.internal.cache;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Estimates the round-trip time to the leader from lease renewals. Uses the minimum of recent
/// samples, so that server load is not mistaken for network latency.
final class RoundTripEstimator {
  static final int SAMPLES = 8;

  /// Above this round-trip time, latency outweighs the processing cost of a request.
  private static final long HIGH_LATENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final long[] samples = new long[SAMPLES];
  private int next;
  private volatile long minNanos;
  private volatile boolean highLatency;

  /// @param usableNanos validity of a renewal, measured from when it is sent
  synchronized void addSample(long nanos, long usableNanos) {
    samples[next] = nanos;
    next = (next + 1) % SAMPLES;
    minNanos = Arrays.stream(samples).min().orElseThrow();
    highLatency = minNanos >= HIGH_LATENCY_NANOS && minNanos + MIN_INTERVAL_NANOS <= usableNanos;
  }

  /// Returns whether prefetching is worthwhile. False until there are enough samples, and if
  /// latency is so high that the lease lapses between renewals, which would waste prefetched
  /// responses.
  boolean isHighLatency() {
    return highLatency;
  }

  /// Returns half the validity that remains when a renewal's response arrives, so that the next one
  /// arrives in time. If none remains, renewing faster would not help.
  long renewalIntervalNanos(long usableNanos) {
    long remaining = usableNanos - minNanos;
    return Math.max(MIN_INTERVAL_NANOS, (remaining > 0 ? remaining : usableNanos) / 2);
  }
}
