package io.skerry.client.internal.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Tracks the mean and 95th percentile of a storage node's time to first byte. Thread-safe.
final class LatencyTracker {
  /// Samples expire, because a node that is avoided as slow would otherwise never be measured
  /// again.
  private static final long SAMPLE_TTL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final double MIN_NANOS = 25e6;
  private static final double MAX_NANOS = 1e9;
  private static final double INITIAL_NANOS = 100e6;

  /// The fraction of responses above the tracked percentile.
  private static final double SLOW_SHARE = 0.05;

  private static final double STEP = 0.1;

  private static final long ABANDON_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier clock;
  private long average;
  private long sampledAt;
  private double p95Nanos = INITIAL_NANOS;
  private int abandoned;
  private long abandonedAt;

  /// @param clock a monotonic clock in nanoseconds
  LatencyTracker(LongSupplier clock) {
    this.clock = clock;
    this.sampledAt = clock.getAsLong();
  }

  /// Records a time to first byte. The percentile estimate takes a large step up for a slower
  /// sample and a small step down for a faster one (stochastic approximation; Robbins and Monro,
  /// 1951).
  synchronized void recordFirstByte(long nanos) {
    updateAverage(nanos);
    p95Nanos *= nanos > p95Nanos ? 1 + STEP * (1 - SLOW_SHARE) : 1 - STEP * SLOW_SHARE;
    p95Nanos = Math.min(MAX_NANOS, Math.max(MIN_NANOS, p95Nanos));
  }

  /// Records a complete response.
  synchronized void recordCompletion() {
    abandoned = 0;
  }

  /// Records a read that was abandoned unfinished after `nanos`.
  ///
  /// @return the number of such events since the last complete response, counting at most one per
  ///   second
  synchronized int recordAbandoned(long nanos) {
    if (abandoned == 0 || clock.getAsLong() - abandonedAt > ABANDON_INTERVAL_NANOS) {
      abandonedAt = clock.getAsLong();
      abandoned++; // concurrent reads count once
    }
    updateAverage(nanos);
    return abandoned;
  }

  private void updateAverage(long nanos) {
    boolean unknown = average == 0 || isOld();
    // EWMA over about eight samples
    average = unknown ? nanos : average + (nanos - average) / 8;
    sampledAt = clock.getAsLong();
  }

  /// Returns the time without progress after which a read should be hedged.
  synchronized long hedgeDelayNanos() {
    return (long) p95Nanos;
  }

  /// Returns a logarithmic latency class: 0 below 4 ms or without recent samples, plus one per
  /// doubling.
  synchronized int latencyClass() {
    long millis = isOld() ? 0 : TimeUnit.NANOSECONDS.toMillis(average);
    return 64 - Long.numberOfLeadingZeros(millis >> 2);
  }

  private boolean isOld() {
    return clock.getAsLong() - sampledAt > SAMPLE_TTL_NANOS;
  }
}
