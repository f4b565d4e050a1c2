package io.skerry.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PassSchedulerTest {
  private PassScheduler scheduler = new PassScheduler(Optional.empty());
  private long now;

  static SyncReport report(Problem.Kind... kinds) {
    SyncReport.Totals none = new SyncReport.Totals(0, 0, 0, 0, 0, 0);
    return new SyncReport(
        none,
        none,
        0,
        0,
        0,
        Arrays.stream(kinds).map(k -> new Problem("a", k, "why", 10)).toList());
  }

  private Scan start() {
    now = Math.max(now, scheduler.dueAt());
    return scheduler.start(now);
  }

  private Scan pass(long millis, Problem.Kind... problems) {
    Scan scan = start();
    now += millis;
    scheduler.finished(scan, report(problems), now);
    return scan;
  }

  private long delay() {
    return scheduler.dueAt() - now;
  }

  /// Returns how long an uninterrupted stream of events delays the next pass.
  private long streamEvents() {
    long first = now;
    for (scheduler.changed(now); delay() > 0; scheduler.changed(now)) {
      now += 10;
    }
    return now - first;
  }

  @Test
  void idleLoopChecksEachMinuteAndScansEachHour() {
    assertEquals(Scan.RETRY, pass(0));
    for (int minute = 1; minute <= 120; minute++) {
      assertEquals(minute % 60 == 0 ? Scan.FULL : Scan.CHANGES, pass(0));
      assertEquals(minute * 60_000L, now);
    }
  }

  @Test
  void longPassDoesNotDelayTheNextChange() {
    pass(30_000);
    scheduler.changed(now);
    assertEquals(Scan.CHANGES, pass(30_000));
    scheduler.changed(now);
    assertEquals(60, delay());
  }

  @Test
  void burstIsAwaitedButConstantWritesAreNot() {
    pass(0);
    assertEquals(3_000, streamEvents());
    pass(0);
    assertEquals(500, streamEvents());
    pass(0);
    now += 10_000;
    assertEquals(3_000, streamEvents());
  }

  @Test
  void repeatedPassesUseAFractionOfTheTime() {
    for (int i = 0; i < 100; i++) {
      scheduler.changed(now);
      pass(200);
    }
    assertTrue(now > 4 * 100 * 200, "elapsed: " + now);
  }

  @Test
  void failuresBackOffUntilAnEventAndKeepAFullScanDue() {
    now = Duration.ofHours(8).toMillis();
    List<Long> delays = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      assertEquals(Scan.FULL, start());
      scheduler.failed(now);
      delays.add(delay() / 1_000);
    }
    assertEquals(List.of(1L, 2L, 4L, 8L, 15L, 15L), delays);
    now += 1_000;
    scheduler.changed(now);
    assertEquals(60, delay());
  }

  @Test
  void errorsAreRetriedRarelyAndBusyFilesSoon() {
    long previous = 0;
    long gap = 0;
    while (now < 3_000_000) {
      if (pass(0, Problem.Kind.ERROR) == Scan.RETRY) {
        gap = now - previous;
        previous = now;
      }
    }
    assertEquals(300_000, gap);
    pass(0, Problem.Kind.ERROR, Problem.Kind.BUSY);
    assertEquals(1_000, delay());
    assertEquals(Scan.RETRY, pass(0, Problem.Kind.OTHER_DIRECTION));
    assertEquals(60_000, delay());
  }

  @Test
  void scheduleKeepsItsIntervalAndRetriesEarly() {
    scheduler = new PassScheduler(Optional.of(Duration.ofMinutes(15)));
    pass(5_000);
    assertEquals(Scan.RETRY, start());
    assertEquals(900_000, now);
    scheduler.failed(now);
    assertEquals(1_000, delay());
  }

  @Test
  void clockCountsSuspendAndIgnoresBackwardSteps() {
    long[] wall = {5_000_000};
    ElapsedClock clock = new ElapsedClock(() -> now, () -> wall[0]);
    wall[0] += 3_600_000;
    assertEquals(3_600_000, clock.getAsLong());
    wall[0] = 0;
    now += 7;
    assertEquals(3_600_007, clock.getAsLong());
  }
}
