package io.skerry.transport.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class FairExecutorTest {
  private static final int THREADS = 4;

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final FairExecutor pool = new FairExecutor(THREADS, this::thread);
  private final Semaphore started = new Semaphore(0);
  private final Semaphore finish = new Semaphore(0);

  private Thread thread(Runnable work) {
    Thread thread = new Thread(work);
    threads.add(thread);
    return thread;
  }

  @AfterEach
  void close() {
    finish.release(1_000);
    pool.close();
    assertEquals(List.of(), threads.stream().filter(Thread::isAlive).toList());
  }

  /// Returns only if all threads run concurrently.
  private void occupyAll() throws Exception {
    Phaser barrier = new Phaser(THREADS);
    for (var done :
        Stream.generate(
                () -> CompletableFuture.runAsync(barrier::arriveAndAwaitAdvance, pool.of("alice")))
            .limit(THREADS)
            .toList()) {
      done.get();
    }
  }

  private void block(String user, int tasks) {
    for (int i = 0; i < tasks; i++) {
      pool.of(user)
          .execute(() -> {
            started.release();
            finish.acquireUninterruptibly();
          });
    }
  }

  private static String userOn(Executor executor) throws Exception {
    return CompletableFuture.supplyAsync(FairExecutor::currentUser, executor).get();
  }

  @Test
  void loneUserGetsAllThreadsDespiteRenewalsAndServers() throws Exception {
    userOn(pool.ofRenewals("bob"));
    userOn(pool.of(FairQueue.SERVERS));
    occupyAll();
  }

  @Test
  void backlogDelaysOthersByOneTask() throws Exception {
    block("alice", 100);
    started.acquire(THREADS);
    var others =
        Stream.of(pool.of("bob"), pool.of(FairQueue.SERVERS), pool.ofRenewals("alice"))
            .map(it -> CompletableFuture.runAsync(() -> {}, it))
            .toList();
    finish.release();
    for (var other : others) {
      other.get();
    }
  }

  @Test
  void activeUserFindsAFreeThread() throws Exception {
    assertEquals("bob", userOn(pool.of("bob")));
    block("alice", 100);
    started.acquire(THREADS / 2);
    assertEquals("bob", userOn(pool.of("bob")));
  }

  @Test
  void sequentialTasksReuseOneThread() throws Exception {
    occupyAll();
    Set<Thread> used = new HashSet<>();
    for (int i = 0; i < THREADS; i++) {
      while (!threads.stream().map(LockSupport::getBlocker).allMatch(Condition.class::isInstance)) {
        Thread.onSpinWait();
      }
      used.add(CompletableFuture.supplyAsync(Thread::currentThread, pool.of("alice")).get());
    }
    assertEquals(1, used.size());
  }

  @Test
  void interruptsDoNotLoseWakeups() throws Exception {
    for (int round = 0; round < 500; round++) {
      occupyAll();
      threads.get(round % THREADS).interrupt();
    }
    assertEquals(THREADS, threads.size());
  }

  @Test
  void closeRunsQueuedTasksAndRejectsNewOnes() {
    block("alice", 20);
    finish.release(20);
    pool.close();
    assertEquals(20, started.availablePermits());
    assertThrows(RejectedExecutionException.class, () -> block("alice", 1));
  }
}
