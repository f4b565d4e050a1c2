package io.skerry.client.internal.time;

import io.grpc.Deadline;
import io.skerry.proto.pacing.ExponentialBackoff;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Exponential backoff with jitter, from 10 to 200 ms by default. Not thread-safe.
public final class Backoff {
  private static final long INITIAL_MILLIS = 10;
  private static final long DEFAULT_MAX_MILLIS = 200;

  private final ExponentialBackoff ceiling;
  private int failures;

  public Backoff() {
    this(DEFAULT_MAX_MILLIS);
  }

  /// Creates a backoff with a custom maximum delay.
  public Backoff(long maxMillis) {
    this.ceiling = ExponentialBackoff.ofMillis(INITIAL_MILLIS, maxMillis);
  }

  /// Sleeps before the next attempt, at most until the deadline. If interrupted, returns early with
  /// the interrupt flag set.
  public void sleep(Deadline deadline) {
    sleep(deadline, 0);
  }

  /// Like [#sleep(Deadline)], minus the time that the last attempt took.
  public void sleep(Deadline deadline, long waitedMillis) {
    long ceilingMillis = ceiling.after(failures++).toMillis();
    long millis = ThreadLocalRandom.current().nextLong(ceilingMillis / 2, ceilingMillis + 1);
    long allowed = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    try {
      Thread.sleep(Math.min(Math.max(0, millis - waitedMillis), allowed));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
