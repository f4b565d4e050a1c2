package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class WorkQueueTest {
  private static final int THREADS = 4;

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final ExecutorService pool = WorkQueue.pool(THREADS, this::thread);

  private Thread thread(Runnable work) {
    Thread thread = Thread.ofPlatform().daemon().unstarted(work);
    threads.add(thread);
    return thread;
  }

  @AfterEach
  void shutDownAndVerifyTermination() throws InterruptedException {
    pool.shutdown();
    assertTrue(pool.awaitTermination(30, TimeUnit.SECONDS));
  }

  /// Returns only if all threads run concurrently.
  private void occupyAll() throws Exception {
    Phaser barrier = new Phaser(THREADS);
    Callable<Integer> arrive = barrier::arriveAndAwaitAdvance;
    for (Future<Integer> result : pool.invokeAll(Collections.nCopies(THREADS, arrive))) {
      assertEquals(1, result.get());
    }
  }

  private boolean allIdle() {
    return threads.stream().map(LockSupport::getBlocker).allMatch(Condition.class::isInstance);
  }

  @Test
  void sequentialTasksReuseOneThread() throws Exception {
    occupyAll();
    Set<Thread> used = new HashSet<>();
    for (int i = 0; i < THREADS; i++) {
      await().atMost(Duration.ofSeconds(30)).until(this::allIdle);
      used.add(pool.submit(Thread::currentThread).get());
    }
    assertEquals(1, used.size());
  }

  @Test
  void interruptsDoNotLoseWakeups() throws Exception {
    for (int round = 0; round < 2_000; round++) {
      occupyAll();
      threads.get(round % THREADS).interrupt();
    }
    assertEquals(THREADS, threads.size());
  }

  @Test
  void queuedTasksRunInOrderAfterShutdown() throws Exception {
    List<Integer> done = new CopyOnWriteArrayList<>();
    CountDownLatch go = new CountDownLatch(1);
    try (ExecutorService one = WorkQueue.pool(1, this::thread)) {
      var _ = one.submit(() -> go.await(30, TimeUnit.SECONDS));
      List.of(1, 2, 3).forEach(number -> one.execute(() -> done.add(number)));
      one.shutdown();
      go.countDown();
    }
    assertEquals(List.of(1, 2, 3), done);
  }
}
