package io.skerry.metadata.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the scheduling of periodic and triggered background tasks.
class PeriodicTaskRunnerTest {
  private static final TaskSchedule EVERY_SECOND = TaskSchedule.always(Duration.ofSeconds(1));

  private static final Duration HALF_SECOND = Duration.ofMillis(500);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final PeriodicTaskRunner runner = new PeriodicTaskRunner(4);
  private final SimulatedExecutor time = new SimulatedExecutor();
  private final PeriodicTaskRunner simulated = new PeriodicTaskRunner(time, time::nanos);

  @AfterEach
  void close() {
    runner.close();
  }

  @Test
  void triggeredTaskRunsImmediately() {
    Runnable trigger = simulated.onTrigger(EVERY_SECOND, "triggered", () -> {});
    for (int round = 0; round < 20; round++) {
      assertEquals(0, time.advance(Duration.ZERO).runs());
      trigger.run();
      assertEquals(1, time.advance(Duration.ZERO).runs());
    }
  }

  /// A trigger during a run must cause another run, because the current one may have missed the
  /// change.
  @Test
  void triggersAreNotLostAndRunsDoNotOverlap() throws InterruptedException {
    AtomicInteger version = new AtomicInteger();
    AtomicInteger seen = new AtomicInteger();
    AtomicInteger concurrent = new AtomicInteger();
    AtomicInteger maxConcurrent = new AtomicInteger();
    Semaphore entered = new Semaphore(0);
    Semaphore leave = new Semaphore(0);
    Runnable trigger =
        runner.onTrigger(
            EVERY_SECOND,
            "triggered",
            () -> {
              maxConcurrent.accumulateAndGet(concurrent.incrementAndGet(), Math::max);
              int now = version.get();
              entered.release();
              leave.acquire();
              seen.set(now);
              concurrent.decrementAndGet();
            });
    entered.acquire();
    for (int i = 0; i < 50; i++) {
      version.incrementAndGet();
      trigger.run();
    }
    leave.release();
    leave.release(1_000);
    await().atMost(MINUTE).until(() -> seen.get() == 50);
    assertEquals(1, maxConcurrent.get());
  }

  @Test
  void failedTriggeredTaskIsRetriedQuickly() {
    Runnable trigger =
        simulated.onTrigger(
            EVERY_SECOND,
            "failing",
            () -> {
              throw new IllegalStateException("injected failure");
            });
    trigger.run();
    assertEquals(1 + 5, time.advance(HALF_SECOND).runs());
  }

  @Test
  void quietServerSlowsTasksUntilTheNextChange() {
    simulated.every(TaskSchedule.afterChanges(HALF_SECOND), "task", () -> {});
    assertEquals(10, time.advance(TaskSchedule.QUIET_AFTER).runs());
    var _ = time.advance(MINUTE);
    assertEquals(6, time.advance(MINUTE).runs());

    simulated.onChange();

    assertEquals(1, time.advance(HALF_SECOND).runs());
    assertEquals(9, time.advance(HALF_SECOND.multipliedBy(9)).runs());
  }

  @Test
  void pollingTasksOfQuietServerShareOneWakeupPerSecond() {
    simulated.every(TaskSchedule.always(HALF_SECOND), "fast", () -> {});
    var _ = time.advance(Duration.ofMillis(123));
    simulated.every(EVERY_SECOND, "regular", () -> {});
    simulated.every(TaskSchedule.always(Duration.ofSeconds(20)), "slow", () -> {});
    var _ = time.advance(MINUTE);
    assertEquals(new SimulatedExecutor.Counts(123, 60), time.advance(MINUTE));
  }

  @Test
  void changeJustBeforeTaskIsSlowedIsNotMissed() {
    AtomicInteger checks = new AtomicInteger();
    BooleanSupplier changeOnce =
        () -> {
          if (checks.incrementAndGet() == 1) {
            simulated.onChange();
          }
          return false;
        };
    simulated.every(new TaskSchedule(HALF_SECOND, changeOnce), "task", () -> {});
    var _ = time.advance(TaskSchedule.QUIET_AFTER);
    assertEquals(1, checks.get());
    assertEquals(1, time.advance(HALF_SECOND).runs());
  }

  @Test
  void failingTaskKeepsRunningAndIsNotSlowed() {
    simulated.every(
        TaskSchedule.afterChanges(HALF_SECOND),
        "failing",
        () -> {
          throw new IllegalStateException("injected failure");
        });
    assertEquals(120, time.advance(MINUTE).runs());
  }
}
