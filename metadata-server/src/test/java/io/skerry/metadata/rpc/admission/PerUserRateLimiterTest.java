package io.skerry.metadata.rpc.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PerUserRateLimiterTest {
  private final PerUserRateLimiter limiter = new PerUserRateLimiter(3, Duration.ofNanos(10));

  private long granted(String user, long now) {
    return IntStream.range(0, 10).filter(_ -> limiter.tryAcquire(user, now)).count();
  }

  @Test
  void bucketsRefillSeparatelyUpToTheBurst() {
    assertEquals(3, granted("alice", -5));
    assertEquals(3, granted("bob", -5));
    assertEquals(0, granted("alice", 4));
    assertEquals(1, granted("alice", 5));
    assertEquals(3, granted("alice", 1_000));
  }
}
