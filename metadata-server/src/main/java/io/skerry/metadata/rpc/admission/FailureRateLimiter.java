package io.skerry.metadata.rpc.admission;

import java.util.concurrent.TimeUnit;

/// Counts failures within the current second; beyond a number nobody is heard until the next.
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
