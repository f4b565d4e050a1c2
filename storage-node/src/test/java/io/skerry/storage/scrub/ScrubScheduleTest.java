package io.skerry.storage.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ScrubScheduleTest {
  private static final long MIB = 1L << 20;
  private static final ScrubSchedule SCHEDULE = new ScrubSchedule(Duration.ofDays(30), 64 * MIB);

  @Test
  void passCompletesWithinPeriodUnderConstantLoad() {
    for (long gibibytes : new long[] {1, 100, 10_000, 50_000}) {
      long bytes = gibibytes << 30;
      long pass = bytes / SCHEDULE.bytesPerSecond(bytes, true) * 1_000;
      assertTrue(
          SCHEDULE.millisUntilNextPass(0, 0) + pass <= SCHEDULE.period().toMillis(),
          gibibytes + " GiB: " + pass);
    }
  }

  @Test
  void rateDropsUnderLoadAndRespectsLimit() {
    long tebibyte = 1L << 40;
    assertEquals(
        4 * SCHEDULE.bytesPerSecond(tebibyte, true), SCHEDULE.bytesPerSecond(tebibyte, false));
    assertEquals(64 * MIB, SCHEDULE.bytesPerSecond(1_000 * tebibyte, true));
    assertEquals(1_000, new ScrubSchedule(Duration.ofDays(1), 1_000).bytesPerSecond(1, false));
  }

  @Test
  void backwardClockJumpDoesNotDelayScrub() {
    long day = Duration.ofDays(1).toMillis();
    assertEquals(20 * day, SCHEDULE.millisUntilNextPass(100 * day, 100 * day));
    assertEquals(0, SCHEDULE.millisUntilNextPass(100 * day, 120 * day));
    assertEquals(0, SCHEDULE.millisUntilNextPass(100 * day, 99 * day));
  }
}
