package io.skerry.proto.pacing;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/// Limits the combined rate of concurrent transfers, with bursts of at most 100 ms. Thread-safe.
public final class BandwidthLimiter {
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;
  private long nextNanos = System.nanoTime();

  /// Creates a limiter.
  ///
  /// @param bytesPerSecond 0 for no limit
  public BandwidthLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Waits until this many bytes may be transferred.
  public void acquire(long bytes) throws InterruptedIOException {
    try {
      TimeUnit.NANOSECONDS.sleep(reserve(bytes, System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /// Returns how long to wait, in nanoseconds.
  synchronized long reserve(long bytes, long now) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    nextNanos =
        Math.max(nextNanos, now - BURST_NANOS) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    return nextNanos - now;
  }
}
