package io.skerry.client.internal.buffer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class MemoryBudgetTest {
  private static final long CHUNK = 16 << 20;
  private static final long IDLE_TIMEOUT = TimeUnit.SECONDS.toNanos(5);

  @Test
  void chunkReleaseExtendsWaitUpToLimit() throws Exception {
    MemoryBudget budget = new MemoryBudget(4 * CHUNK);
    long begin = System.nanoTime();
    long late = begin + TimeUnit.SECONDS.toNanos(9);
    assertTrue(budget.remainingNanos(begin, IDLE_TIMEOUT, late) < 0, "no release for 9 s");
    assertTrue(budget.tryAcquire(CHUNK));

    long before = System.nanoTime();
    budget.release(CHUNK);

    assertTrue(
        budget.remainingNanos(begin, IDLE_TIMEOUT, before) >= IDLE_TIMEOUT,
        "a release restarts the timeout");
    long hardDeadline = begin + TimeUnit.SECONDS.toNanos(60);
    assertTrue(
        budget.remainingNanos(begin, TimeUnit.HOURS.toNanos(1), hardDeadline) <= 0,
        "the total wait is bounded");
  }

  @Test
  void smallReleaseDoesNotExtendWait() {
    MemoryBudget budget = new MemoryBudget(4 * CHUNK);
    long begin = System.nanoTime();
    assertTrue(budget.tryAcquire(2 << 20));

    budget.release(2 << 20);

    assertEquals(IDLE_TIMEOUT, budget.remainingNanos(begin, IDLE_TIMEOUT, begin));
  }

  @Test
  void cannotAcquireBeyondCapacity() throws Exception {
    MemoryBudget budget = new MemoryBudget(CHUNK);
    assertTrue(budget.acquire(CHUNK, 1));
    assertFalse(budget.acquire(1, 1));
    budget.release(CHUNK);
    assertTrue(budget.acquire(1, 1));
  }

  @Test
  @Timeout(120)
  void doesNotWaitForIdleWriter() throws Exception {
    MemoryBudget budget = new MemoryBudget(CHUNK);
    assertTrue(new ChunkReservation(budget).tryReserve(CHUNK));

    assertFalse(budget.acquireWhileWritersActive(1, TimeUnit.HOURS.toMillis(1)));
  }

  @Test
  @Timeout(120)
  void waitsForActiveWriter() throws Exception {
    MemoryBudget budget = new MemoryBudget(CHUNK);
    ChunkReservation other = new ChunkReservation(budget);
    assertTrue(other.tryReserve(CHUNK));
    other.beginWork();
    FutureTask<Boolean> acquired =
        new FutureTask<>(() -> budget.acquireWhileWritersActive(1, 120_000));
    Thread waiter = new Thread(acquired);
    waiter.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

    other.release();

    assertTrue(acquired.get());
  }
}
