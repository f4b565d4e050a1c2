package io.skerry.storage.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ScrubScheduleTest {
  private static final long MIB = 1L << 20;
  private static final ScrubSchedule PACE = new ScrubSchedule(Duration.ofDays(30), 64 * MIB);

  @Test
  void everyChunkHasItsTurnWithinThePeriodThoughClientsAreThereAllTheTime() {
    for (long gibibytes : new long[] {1, 100, 10_000, 50_000}) {
      long bytes = gibibytes << 30;
      long pass = bytes / PACE.bytesPerSecond(bytes, true) * 1_000;
      assertTrue(
          PACE.millisUntilNextPass(0, 0) + pass <= PACE.period().toMillis(),
          gibibytes + " GiB: " + pass);
    }
  }

  @Test
  void clientsComeFirstAndTheLimitHolds() {
    long tebibyte = 1L << 40;
    assertEquals(4 * PACE.bytesPerSecond(tebibyte, true), PACE.bytesPerSecond(tebibyte, false));
    assertEquals(64 * MIB, PACE.bytesPerSecond(1_000 * tebibyte, true));
    assertEquals(1_000, new ScrubSchedule(Duration.ofDays(1), 1_000).bytesPerSecond(1, false));
  }

  @Test
  void aClockThatWasSetBackPutsNothingOff() {
    long day = Duration.ofDays(1).toMillis();
    assertEquals(20 * day, PACE.millisUntilNextPass(100 * day, 100 * day));
    assertEquals(0, PACE.millisUntilNextPass(100 * day, 120 * day));
    assertEquals(0, PACE.millisUntilNextPass(100 * day, 99 * day));
  }
}
