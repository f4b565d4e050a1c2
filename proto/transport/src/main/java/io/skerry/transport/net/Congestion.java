package io.skerry.transport.net;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Accumulates the delay caused by a slow or saturated link to one peer. Callers exclude this time
/// from their timeouts, because a call's bytes may just be queued behind those of other calls (ADR
/// 0129). Thread-safe.
public final class Congestion {
  /// A timeout is extended by at most this factor, whatever the peer does or reports.
  private static final int MAX_STRETCH = 100;

  /// A delay is reported after it ends and is credited at most this far into the past.
  private static final long BACK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// The link stays congested while delays exceed the elapsed time divided by this value.
  private static final int LASTING_PARTS = 4;

  private static final long MAX_LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// Limits the weight of a single gap, which could be a local process pause.
  private static final long MAX_SINGLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier clock;
  private long countedUntil;
  private volatile long lastsUntil;
  private volatile long lost;

  /// Creates a tracker with no recorded delay.
  public Congestion() {
    this(System::nanoTime);
  }

  Congestion(LongSupplier nanoClock) {
    this.clock = nanoClock;
    this.countedUntil = nanoClock.getAsLong();
    this.lastsUntil = countedUntil;
  }

  /// Returns the total delay so far. The value never decreases.
  public long lostNanos() {
    return lost;
  }

  /// Returns whether the link was recently the bottleneck.
  public boolean lasts() {
    return lastsUntil - clock.getAsLong() > 0;
  }

  /// Overlapping delays count once, even if both directions are congested.
  synchronized void lose(long nanos) {
    long now = clock.getAsLong();
    long open = Math.min(now - countedUntil, BACK_NANOS);
    long counted = Math.min(nanos, open);
    countedUntil = now - open + counted;
    lost += counted - counted / MAX_STRETCH;
    long left = Math.max(0, lastsUntil - now);
    lastsUntil =
        now
            + Math.min(
                MAX_LASTING_NANOS, left + LASTING_PARTS * Math.min(counted, MAX_SINGLE_NANOS));
  }
}
