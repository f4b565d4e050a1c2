package io.skerry.transport.net;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Accumulates the delay caused by a slow or saturated link to one peer. Callers exclude this time
/// from their timeouts, because a call's bytes may just be queued behind those of other calls (ADR
/// 0023). Thread-safe.
public final class Congestion {
  /// A timeout is extended by at most this factor, whatever the peer does or reports.
  private static final int MAX_TIMEOUT_FACTOR = 100;

  /// A delay is reported after it ends and is credited at most this far into the past.
  private static final long MAX_LOOKBACK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// The link stays congested while delays exceed the elapsed time divided by this value.
  private static final int CONGESTION_FACTOR = 4;

  private static final long MAX_CONGESTED_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long SATURATED_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Limits the weight of a single gap, which could be a local process pause.
  private static final long MAX_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier clock;
  private long countedUntil;
  private volatile long congestedUntil;
  private volatile long delayNanos;

  /// Creates a tracker with no recorded delay.
  public Congestion() {
    this(System::nanoTime);
  }

  Congestion(LongSupplier nanoClock) {
    this.clock = nanoClock;
    this.countedUntil = nanoClock.getAsLong();
    this.congestedUntil = countedUntil;
  }

  /// Returns the total delay so far. The value never decreases.
  public long delayNanos() {
    return delayNanos;
  }

  /// Returns whether the link was recently the bottleneck.
  public boolean isCongested() {
    return congestedUntil - clock.getAsLong() > 0;
  }

  /// Returns whether the link has been the bottleneck for longer than a busy process pauses.
  public boolean isSaturated() {
    return congestedUntil - clock.getAsLong() > SATURATED_NANOS;
  }

  /// Overlapping delays count once, even if both directions are congested.
  synchronized void recordDelay(long nanos) {
    long now = clock.getAsLong();
    long uncounted = Math.min(now - countedUntil, MAX_LOOKBACK_NANOS);
    long counted = Math.min(nanos, uncounted);
    countedUntil = now - uncounted + counted;
    delayNanos += counted - counted / MAX_TIMEOUT_FACTOR;
    long remaining = Math.max(0, congestedUntil - now);
    congestedUntil =
        now
            + Math.min(
                MAX_CONGESTED_NANOS,
                remaining + CONGESTION_FACTOR * Math.min(counted, MAX_SAMPLE_NANOS));
  }
}
