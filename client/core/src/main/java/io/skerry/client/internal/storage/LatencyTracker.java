package io.skerry.client.internal.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Tracks the mean and 95th percentile of a storage node's time to first byte. Thread-safe.
final class LatencyTracker {
  /// Samples expire, because a node that is avoided as slow would otherwise never be measured
  /// again.
  private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final double MIN_NANOS = 25e6;
  private static final double MAX_NANOS = 1e9;
  private static final double UNKNOWN_NANOS = 100e6;

  /// The fraction of responses above the tracked percentile.
  private static final double SLOW_SHARE = 0.05;

  private static final double STEP = 0.1;

  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier clock;
  private long average;
  private long seenAt;
  private double slow = UNKNOWN_NANOS;
  private int silent;
  private long silentAt;

  /// @param clock a monotonic clock in nanoseconds
  LatencyTracker(LongSupplier clock) {
    this.clock = clock;
    this.seenAt = clock.getAsLong();
  }

  /// Records a time to first byte. The percentile estimate takes a large step up for a slower
  /// sample and a small step down for a faster one (stochastic approximation; Robbins and Monro,
  /// 1951).
  synchronized void answered(long nanos) {
    count(nanos);
    slow *= nanos > slow ? 1 + STEP * (1 - SLOW_SHARE) : 1 - STEP * SLOW_SHARE;
    slow = Math.min(MAX_NANOS, Math.max(MIN_NANOS, slow));
  }

  /// Records a complete response.
  synchronized void finished() {
    silent = 0;
  }

  /// Records a read that was abandoned unfinished after `nanos`.
  ///
  /// @return the number of such events since the last complete response, counting at most one per
  ///   second
  synchronized int unanswered(long nanos) {
    if (silent == 0 || clock.getAsLong() - silentAt > SILENCE_NANOS) {
      silentAt = clock.getAsLong();
      silent++; // concurrent reads count once
    }
    count(nanos);
    return silent;
  }

  private void count(long nanos) {
    boolean unknown = average == 0 || isOld();
    // EWMA over about eight samples
    average = unknown ? nanos : average + (nanos - average) / 8; 
    seenAt = clock.getAsLong();
  }

  /// Returns the time without progress after which a read should be hedged.
  synchronized long timeout() {
    return (long) slow;
  }

  /// Returns a logarithmic latency class: 0 below 4 ms or without recent samples, plus one per
  /// doubling.
  synchronized int level() {
    long millis = isOld() ? 0 : TimeUnit.NANOSECONDS.toMillis(average);
    return 64 - Long.numberOfLeadingZeros(millis >> 2);
  }

  private boolean isOld() {
    return clock.getAsLong() - seenAt > BELIEVED_NANOS;
  }
}
