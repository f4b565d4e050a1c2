package io.skerry.metadata.rpc.admission;

import java.util.concurrent.TimeUnit;

/// Counts failures in fixed one-second windows, so that callers can reject requests once a window's
/// limit is reached. Thread-safe.
public final class FailureRateLimiter {
  private final int perSecond;
  private long secondBegan = System.nanoTime();
  private int spent;

  public FailureRateLimiter(int perSecond) {
    this.perSecond = perSecond;
  }

  public synchronized boolean exhausted() {
    roll();
    return spent >= perSecond;
  }

  public synchronized void spend() {
    roll();
    spent++;
  }

  private void roll() {
    long now = System.nanoTime();
    if (now - secondBegan >= TimeUnit.SECONDS.toNanos(1)) {
      secondBegan = now;
      spent = 0;
    }
  }
}
