package io.skerry.metadata.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// When background steps run.
class PeriodicTaskRunnerTest {
  private final PeriodicTaskRunner housekeeping = new PeriodicTaskRunner();

  @AfterEach
  void close() {
    housekeeping.close();
  }

  @Test
  void stepsRunAgainAndAgainThoughTheyFail() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(3);
    housekeeping.every(
        Duration.ofMillis(20),
        "failing",
        () -> {
          runs.countDown();
          throw new IllegalStateException("on purpose");
        });
    assertTrue(runs.await(20, TimeUnit.SECONDS));
  }

  @Test
  void newsIsFollowedAtOnce() throws InterruptedException {
    Semaphore runs = new Semaphore(0);
    Runnable tell = housekeeping.onTrigger("following", runs::release);
    long began = System.nanoTime();
    for (int round = 0; round < 20; round++) {
      runs.drainPermits();
      tell.run();
      assertTrue(runs.tryAcquire(20, TimeUnit.SECONDS));
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    assertTrue(seconds < 10, "it waits for its usual time: " + seconds + " s");
  }

  /// News that comes while the step runs may be too late for this run.
  @Test
  void newsIsNeverMissedNorFollowedTwiceAtATime() throws InterruptedException {
    AtomicInteger news = new AtomicInteger();
    AtomicInteger seen = new AtomicInteger();
    AtomicInteger atOnce = new AtomicInteger();
    AtomicInteger maxAtOnce = new AtomicInteger();
    Semaphore entered = new Semaphore(0);
    Semaphore leave = new Semaphore(0);
    Runnable tell =
        housekeeping.onTrigger(
            "following",
            () -> {
              maxAtOnce.accumulateAndGet(atOnce.incrementAndGet(), Math::max);
              int now = news.get();
              entered.release();
              leave.acquire();
              seen.set(now);
              atOnce.decrementAndGet();
            });
    entered.acquire();
    for (int i = 0; i < 50; i++) {
      news.incrementAndGet();
      tell.run();
    }
    leave.release();
    leave.release(1_000);
    await().atMost(Duration.ofSeconds(20)).until(() -> seen.get() == 50);
    assertEquals(1, maxAtOnce.get());
  }

  @Test
  void whatCouldNotFollowNewsTriesAgainSoon() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(8);
    Runnable tell =
        housekeeping.onTrigger(
            "failing",
            () -> {
              runs.countDown();
              throw new IllegalStateException("on purpose");
            });
    tell.run();
    assertTrue(runs.await(5, TimeUnit.SECONDS), "it waits a second after each failure");
  }
}
