package io.skerry.client.internal.read;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Detects sustained fast streams. Only for these are large requests worth their memory and sure to
/// finish before their capabilities expire (ADR 0022).
public final class ReadRateTracker {
  public static final int WINDOW_BYTES = 8 << 20;
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier clock;
  private long windowStartNanos;
  private long bytes;
  private boolean wasFast;

  /// @param clock a monotonic clock in nanoseconds
  ReadRateTracker(LongSupplier clock) {
    this.clock = clock;
    this.windowStartNanos = clock.getAsLong();
  }

  /// Records bytes delivered to the reader.
  void recordBytes(int count) {
    bytes += count;
    if (bytes >= WINDOW_BYTES) {
      boolean inTime = inTime();
      restart();
      wasFast = inTime;
    }
  }

  /// Discards the measurement so far.
  void restart() {
    windowStartNanos = clock.getAsLong();
    bytes = 0;
    wasFast = false;
  }

  /// Returns whether the previous window completed in time and the current one still can.
  boolean isFast() {
    return wasFast && inTime();
  }

  private boolean inTime() {
    return clock.getAsLong() - windowStartNanos <= WINDOW_NANOS;
  }
}
