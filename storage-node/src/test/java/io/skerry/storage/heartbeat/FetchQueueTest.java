package io.skerry.storage.heartbeat;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Uses fake high-latency fetches that block until the test releases them.
final class FetchQueueTest {
  private final FetchQueue queue = new FetchQueue("test", new FetchConcurrency(2, 5));
  private final Semaphore completions = new Semaphore(0);

  @AfterEach
  void stopAndVerifyTermination() throws InterruptedException {
    queue.stop();
    assertTrue(queue.awaitTermination(30));
    assertFalse(queue.offer(this::fetch));
  }

  @Test
  void concurrencyGrowsUnderLoadAndResetsWhenIdle() {
    offer(20);
    assertEquals(2, queue.running());
    completions.release(10);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> completions.availablePermits() == 0 && completions.getQueueLength() == 5);
    completions.release(10);
    await().atMost(Duration.ofMinutes(1)).until(() -> queue.running() == 0);
    offer(20);
    assertEquals(2, queue.running());
  }

  @Test
  void queueIsBounded() {
    offer(2 + FetchQueue.MAX_WAITING);
    assertFalse(queue.offer(this::fetch));
  }

  private void offer(int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(queue.offer(this::fetch));
    }
  }

  private long fetch() {
    try {
      completions.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return TimeUnit.HOURS.toNanos(1);
  }
}
