package io.skerry.metadata.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TrustedClockTest {
  private static final long TERM = 7;
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private long seconds;
  private Duration offset = Duration.ZERO;
  private final TrustedClock clock =
      new TrustedClock(
          () -> START.plusSeconds(seconds).plus(offset), () -> TimeUnit.SECONDS.toNanos(seconds));

  private Optional<Instant> after(long elapsedSeconds, long term) {
    seconds += elapsedSeconds;
    return clock.now(term);
  }

  @Test
  void clockIsTrustedAfterThirtySecondsWithoutJumps() {
    assertEquals(Optional.empty(), after(0, TERM));
    assertEquals(Optional.empty(), after(29, TERM));
    assertEquals(Optional.of(START.plusSeconds(30)), after(1, TERM));

    offset = Duration.ofDays(100);
    assertEquals(Optional.empty(), after(1, TERM));
    assertEquals(Optional.empty(), after(29, TERM));
    offset = Duration.ZERO; // the clock is corrected
    assertEquals(Optional.empty(), after(1, TERM));
    assertEquals(Optional.of(START.plusSeconds(91)), after(30, TERM));

    assertEquals(Optional.empty(), after(1, TERM + 1), "a new term restarts the waiting period");
  }
}
