package io.skerry.storage.heartbeat;

import java.util.concurrent.TimeUnit;

/// Limits the combined throughput of all fetch threads by sleeping between chunks.
final class FetchRateLimiter {
  private final long bytesPerSecond;

  /// The time at which the bytes fetched so far are within the rate limit.
  private long nextFreeNanos = System.nanoTime();

  /// @param bytesPerSecond 0 for unlimited
  FetchRateLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Sleeps for the time that these bytes take at the configured rate.
  void throttle(long bytes) {
    if (bytesPerSecond == 0 || bytes == 0) {
      return;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(reserveNanos(bytes, System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // stopping
    }
  }

  /// Accounts for the bytes and returns the required delay. Idle time earns no burst credit.
  synchronized long reserveNanos(long bytes, long nowNanos) {
    long delay =
        Math.max(0, nextFreeNanos - nowNanos) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    nextFreeNanos = nowNanos + delay;
    return delay;
  }
}
