package io.skerry.metadata.rpc.admission;

import java.util.concurrent.TimeUnit;

/// Counts failures in fixed one-second windows, so that callers can reject requests once a window's
/// limit is reached. Thread-safe.
public final class FailureRateLimiter {
  private final int maxPerSecond;
  private long windowStartNanos = System.nanoTime();
  private int failures;

  public FailureRateLimiter(int maxPerSecond) {
    this.maxPerSecond = maxPerSecond;
  }

  public synchronized boolean isExhausted() {
    advanceWindow();
    return failures >= maxPerSecond;
  }

  public synchronized void recordFailure() {
    advanceWindow();
    failures++;
  }

  private void advanceWindow() {
    long now = System.nanoTime();
    if (now - windowStartNanos >= TimeUnit.SECONDS.toNanos(1)) {
      windowStartNanos = now;
      failures = 0;
    }
  }
}
