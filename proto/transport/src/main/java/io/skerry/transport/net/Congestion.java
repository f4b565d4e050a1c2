package io.skerry.transport.net;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time that the calls to one peer have lost because their line is thin or full. It is not held
/// against a call that is silent: its bytes wait behind those of the others (ADR 0129). Safe from
/// any thread.
public final class Congestion {
  /// Whatever a peer does or says, a wait gets only so many times as long.
  private static final int MAX_STRETCH = 100;

  /// A loss is known when it is over, and counts so far back.
  private static final long BACK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// Congestion lasts while more than one part of the time in so many is lost.
  private static final int LASTING_PARTS = 4;

  private static final long MAX_LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// One long gap shows little: this process may have stood still.
  private static final long MAX_SINGLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier clock;
  private long countedUntil;
  private volatile long lastsUntil;
  private volatile long lost;

  /// Of a line that has lost nothing yet.
  public Congestion() {
    this(System::nanoTime);
  }

  Congestion(LongSupplier nanoClock) {
    this.clock = nanoClock;
    this.countedUntil = nanoClock.getAsLong();
    this.lastsUntil = countedUntil;
  }

  /// All so far; it only grows.
  public long lostNanos() {
    return lost;
  }

  /// Whether the line has been the limit a moment ago.
  public boolean lasts() {
    return lastsUntil - clock.getAsLong() > 0;
  }

  /// No moment is lost twice, though both directions are full.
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
