package io.skerry.proto.pacing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PacingTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void aBackoffDoublesUpToItsLimit() {
    var backoff = ExponentialBackoff.ofMillis(100, 500);
    assertEquals(
        List.of(100L, 100L, 200L, 400L, 500L, 500L),
        IntStream.of(-1, 0, 1, 2, 3, Integer.MAX_VALUE)
            .mapToObj(it -> backoff.after(it).toMillis())
            .toList());
  }

  @Test
  void bandwidthIsSharedAndIdleTimeEarnsOnlyAShortBurst() {
    BandwidthLimiter limiter = new BandwidthLimiter(1_000);
    long now = System.nanoTime() + SECOND;
    assertEquals(19 * SECOND / 10, limiter.reserve(2_000, now));
    assertEquals(19 * SECOND / 10, limiter.reserve(1_000, now + SECOND));
    assertEquals(9 * SECOND / 10, limiter.reserve(1_000, now + 60 * SECOND));
    assertEquals(0, new BandwidthLimiter(0).reserve(1 << 30, now));
  }
}
