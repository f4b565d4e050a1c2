package io.skerry.client.internal.time;

import io.grpc.Deadline;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The growing, jittered pause between attempts: 10 to 200 ms.
public final class Backoff {
  private static final long FIRST_MILLIS = 10;
  private static final long LAST_MILLIS = 200;

  private final long lastMillis;
  private long ceilingMillis = FIRST_MILLIS;

  public Backoff() {
    this(LAST_MILLIS);
  }

  /// One that grows further.
  public Backoff(long lastMillis) {
    this.lastMillis = lastMillis;
  }

  /// Waits before the next attempt, not beyond the deadline. An interrupt ends it and stays set.
  public void take(Deadline deadline) {
    take(deadline, 0);
  }

  /// The same, less the time that the last attempt has waited at its server.
  public void take(Deadline deadline, long waitedMillis) {
    long millis = ThreadLocalRandom.current().nextLong(ceilingMillis / 2, ceilingMillis + 1);
    ceilingMillis = Math.min(lastMillis, ceilingMillis * 2);
    long allowed = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    try {
      Thread.sleep(Math.min(Math.max(0, millis - waitedMillis), allowed));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
