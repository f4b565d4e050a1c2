package io.skerry.client.internal.read;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Detects sustained fast streams. Only for these are large requests worth their memory and sure to
/// finish before their capabilities expire (ADR 0115).
public final class ReadRateTracker {
  public static final int STRETCH_BYTES = 8 << 20;
  static final long STRETCH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier clock;
  private long since;
  private long bytes;
  private boolean wasFast;

  /// @param clock a monotonic clock in nanoseconds
  ReadRateTracker(LongSupplier clock) {
    this.clock = clock;
    this.since = clock.getAsLong();
  }

  /// Records bytes delivered to the reader.
  void took(int count) {
    bytes += count;
    if (bytes >= STRETCH_BYTES) {
      boolean inTime = inTime();
      restart();
      wasFast = inTime;
    }
  }

  /// Discards the measurement so far.
  void restart() {
    since = clock.getAsLong();
    bytes = 0;
    wasFast = false;
  }

  /// Returns whether the previous window completed in time and the current one still can.
  boolean fast() {
    return wasFast && inTime();
  }

  private boolean inTime() {
    return clock.getAsLong() - since <= STRETCH_NANOS;
  }
}
