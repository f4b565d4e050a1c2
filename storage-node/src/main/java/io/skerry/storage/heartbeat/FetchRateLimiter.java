package io.skerry.storage.heartbeat;

import java.util.concurrent.TimeUnit;

/// Keeps all threads that fetch copies to so many bytes a second together, by pauses between
/// chunks.
final class FetchRateLimiter {
  private final long bytesPerSecond;

  /// When what was fetched so far is paid for.
  private long paidNanos = System.nanoTime();

  /// @param bytesPerSecond 0: as fast as it goes
  FetchRateLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Waits for as long as these bytes should have taken.
  void pay(long bytes) {
    if (bytesPerSecond == 0 || bytes == 0) {
      return;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(pauseNanos(bytes, System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // stopping
    }
  }

  /// Time in which nothing was fetched is not saved up.
  synchronized long pauseNanos(long bytes, long nowNanos) {
    long pause =
        Math.max(0, paidNanos - nowNanos) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    paidNanos = nowNanos + pause;
    return pause;
  }
}
