package io.skerry.client.internal.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// How long a storage node takes to begin an answer, as this client has seen it.
final class LatencyTracker {
  /// A node that is not asked because it was slow would never be seen to be fast again.
  private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final double MIN_NANOS = 25e6;
  private static final double MAX_NANOS = 1e9;
  private static final double UNKNOWN_NANOS = 100e6;

  /// One answer in twenty takes longer than the bound that is kept.
  private static final double SLOW_SHARE = 0.05;

  private static final double STEP = 0.1;

  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier clock;
  private long average;
  private long seenAt;
  private double slow = UNKNOWN_NANOS;
  private int silent;
  private long silentAt;

  /// @param clock as System.nanoTime()
  LatencyTracker(LongSupplier clock) {
    this.clock = clock;
    this.seenAt = clock.getAsLong();
  }

  /// It began to answer after this time. The bound goes up by much with a slow answer and down by
  /// little with a fast one, and stays where both balance (stochastic approximation of a quantile,
  /// Robbins and Monro, 1951).
  synchronized void answered(long nanos) {
    count(nanos);
    slow *= nanos > slow ? 1 + STEP * (1 - SLOW_SHARE) : 1 - STEP * SLOW_SHARE;
    slow = Math.min(MAX_NANOS, Math.max(MIN_NANOS, slow));
  }

  /// It has ended an answer.
  synchronized void finished() {
    silent = 0;
  }

  /// It had not ended after this time, and nobody waited any longer.
  ///
  /// @return in how many seconds this has happened since its last whole answer
  synchronized int unanswered(long nanos) {
    if (silent == 0 || clock.getAsLong() - silentAt > SILENCE_NANOS) {
      silentAt = clock.getAsLong();
      silent++; // many reads wait at once
    }
    count(nanos);
    return silent;
  }

  private void count(long nanos) {
    boolean unknown = average == 0 || isOld();
    average = unknown ? nanos : average + (nanos - average) / 8; // over about eight answers
    seenAt = clock.getAsLong();
  }

  /// After how many nanoseconds of silence somebody else should be asked, too.
  synchronized long timeout() {
    return (long) slow;
  }

  /// 0 below 4 ms or if not known lately, one more for each doubling.
  synchronized int level() {
    long millis = isOld() ? 0 : TimeUnit.NANOSECONDS.toMillis(average);
    return 64 - Long.numberOfLeadingZeros(millis >> 2);
  }

  private boolean isOld() {
    return clock.getAsLong() - seenAt > BELIEVED_NANOS;
  }
}
