package io.skerry.mirror.rounds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RoundScheduleTest {
  private final RoundSchedule schedule = new RoundSchedule();

  @Test
  void anIdleLinkRunsOnlyItsFirstRound() {
    assertEquals(0, schedule.delay(0, 0, false));
    schedule.succeeded();
    assertTrue(schedule.delay(1_000_000, 0, false) > 1_000_000);
    assertTrue(schedule.delay(1_000_000, 0, true) <= 0);
  }

  @Test
  void aChangeWaitsForTheNextScheduledRound() {
    schedule.started(1_000);
    schedule.succeeded();
    assertTrue(schedule.delay(130_000, 60_000, false) > 60_000);
    assertEquals(41_000, schedule.delay(140_000, 60_000, true));
  }

  @Test
  void failuresBackOffIndependentlyOfTheInterval() {
    long now = 0;
    for (long expected : List.of(500, 1_000, 2_000, 4_000, 8_000, 15_000, 15_000)) {
      schedule.failed(now);
      assertEquals(expected, schedule.delay(now, 3_600_000, true));
      now += expected;
    }
  }
}
