package io.skerry.storage.heartbeat;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Fetches from very far away, which end when they are let.
final class FetchQueueTest {
  private final FetchQueue lane = new FetchQueue("test", new FetchConcurrency(2, 5));
  private final Semaphore ends = new Semaphore(0);

  @AfterEach
  void stoppingEndsWhatRunsAndTakesNoMore() throws InterruptedException {
    lane.stop();
    assertTrue(lane.awaitTermination(30));
    assertFalse(lane.offer(this::fetch));
  }

  @Test
  void itWidensWhileThereIsWorkAndIsNarrowAfterARest() {
    offer(20);
    assertEquals(2, lane.running());
    ends.release(10);
    await().until(() -> ends.availablePermits() == 0 && ends.getQueueLength() == 5);
    ends.release(10);
    await().until(() -> lane.running() == 0);
    offer(20);
    assertEquals(2, lane.running());
  }

  @Test
  void onlySoManyWait() {
    offer(2 + FetchQueue.MAX_WAITING);
    assertFalse(lane.offer(this::fetch));
  }

  private void offer(int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(lane.offer(this::fetch));
    }
  }

  private long fetch() {
    try {
      ends.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return TimeUnit.HOURS.toNanos(1);
  }
}
