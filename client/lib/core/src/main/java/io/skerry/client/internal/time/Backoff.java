package io.skerry.client.internal.time;

import io.grpc.Deadline;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Exponential backoff with jitter, from 10 to 200 ms by default. Not thread-safe.
public final class Backoff {
  private static final long INITIAL_MILLIS = 10;
  private static final long DEFAULT_MAX_MILLIS = 200;

  private final long maxMillis;
  private long ceilingMillis = INITIAL_MILLIS;

  public Backoff() {
    this(DEFAULT_MAX_MILLIS);
  }

  /// Creates a backoff with a custom maximum delay.
  public Backoff(long maxMillis) {
    this.maxMillis = maxMillis;
  }

  /// Sleeps before the next attempt, at most until the deadline. If interrupted, returns early with
  /// the interrupt flag set.
  public void sleep(Deadline deadline) {
    sleep(deadline, 0);
  }

  /// Like [#sleep(Deadline)], minus the time that the last attempt took.
  public void sleep(Deadline deadline, long waitedMillis) {
    long millis = ThreadLocalRandom.current().nextLong(ceilingMillis / 2, ceilingMillis + 1);
    ceilingMillis = Math.min(maxMillis, ceilingMillis * 2);
    long allowed = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    try {
      Thread.sleep(Math.min(Math.max(0, millis - waitedMillis), allowed));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
