package io.skerry.client.internal.read;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Whether a stream is long and fast. Only then are long calls worth their memory, and over well
/// before their capabilities are (ADR 0115).
public final class ReadRateTracker {
  public static final int STRETCH_BYTES = 8 << 20;
  static final long STRETCH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier clock;
  private long since;
  private long bytes;
  private boolean wasFast;

  /// @param clock as System.nanoTime()
  ReadRateTracker(LongSupplier clock) {
    this.clock = clock;
    this.since = clock.getAsLong();
  }

  /// So many more bytes have come to the reader.
  void took(int count) {
    bytes += count;
    if (bytes >= STRETCH_BYTES) {
      boolean inTime = inTime();
      restart();
      wasFast = inTime;
    }
  }

  /// What was read so far counts for nothing.
  void restart() {
    since = clock.getAsLong();
    bytes = 0;
    wasFast = false;
  }

  /// Whether the last stretch was read in time, and the present one still may be.
  boolean fast() {
    return wasFast && inTime();
  }

  private boolean inTime() {
    return clock.getAsLong() - since <= STRETCH_NANOS;
  }
}
