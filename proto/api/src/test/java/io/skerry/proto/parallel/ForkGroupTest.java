package io.skerry.proto.parallel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ForkGroupTest {
  private final IOException failure = new IOException("first");
  private final AtomicInteger leaves = new AtomicInteger();
  private final Phaser started = new Phaser(2);
  private final AtomicBoolean ended = new AtomicBoolean();

  private void branch(ForkGroup group, int levels) {
    if (levels == 0) {
      leaves.incrementAndGet();
      return;
    }
    group.fork(() -> branch(group, levels - 1));
    group.fork(() -> branch(group, levels - 1));
  }

  private void blockUntilInterrupted() throws IOException {
    started.arrive();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      ended.set(true);
      throw new IOException("later", e);
    }
  }

  @Test
  void callerRunsTaskWhenAllHelpersAreBusy() throws IOException {
    ForkGroup group = new ForkGroup(3);
    Phaser barrier = new Phaser(4);
    Thread caller = Thread.currentThread();
    group.run(() -> {
      for (int i = 0; i < 3; i++) {
        group.fork(barrier::arriveAndAwaitAdvance);
      }
      group.fork(() -> {
        barrier.arriveAndAwaitAdvance();
        assertSame(caller, Thread.currentThread());
      });
    });
    assertEquals(1, barrier.getPhase());
  }

  @Test
  void eachRunWaitsForNestedTasks() throws IOException {
    ForkGroup group = new ForkGroup(3);
    for (int round = 1; round <= 3; round++) {
      group.run(() -> branch(group, 10));
      assertEquals(1_024 * round, leaves.get());
    }
  }

  @Test
  void failureStartsNoFurtherTaskAndLetsRunningOnesFinish() {
    ForkGroup group = new ForkGroup(1);
    ForkGroup.Task root =
        () -> {
          group.fork(() -> {
            started.arriveAndAwaitAdvance();
            started.arriveAndAwaitAdvance();
            ended.set(!Thread.currentThread().isInterrupted());
            throw new IOException("later");
          });
          started.arriveAndAwaitAdvance();
          group.fork(() -> {
            throw failure;
          });
          started.arrive();
          group.fork(leaves::incrementAndGet);
        };
    assertSame(failure, assertThrows(IOException.class, () -> group.run(root)));
    assertTrue(ended.get());
    assertEquals(0, leaves.get());
    assertThrows(CancellationException.class, () -> group.fork(() -> {}));
  }

  @Test
  void failureInterruptsRunningTasksOnRequest() {
    ForkGroup group = new ForkGroup(1, ForkGroup.Option.INTERRUPT_ON_FAILURE);
    ForkGroup.Task root =
        () -> {
          group.fork(this::blockUntilInterrupted);
          started.arriveAndAwaitAdvance();
          throw failure;
        };
    assertSame(failure, assertThrows(IOException.class, () -> group.run(root)));
    assertTrue(ended.get());
    assertFalse(Thread.interrupted());
  }

  @Test
  void interruptReachesHelpersAndStaysPending() {
    ForkGroup group = new ForkGroup(1);
    Thread caller = Thread.currentThread();
    ForkGroup.Task helper =
        () -> {
          caller.interrupt();
          blockUntilInterrupted();
        };
    assertThrows(InterruptedIOException.class, () -> group.run(() -> group.fork(helper)));
    assertTrue(Thread.interrupted());
    assertTrue(ended.get());
  }

  @Test
  void uncheckedFailureIsRethrownUnchanged() {
    ForkGroup group = new ForkGroup(1);
    Error error = new LinkageError();
    assertSame(
        error,
        assertThrows(
            Error.class,
            () ->
                group.run(() ->
                    group.fork(() -> {
                      throw error;
                    }))));
  }

  @Test
  void deepStackAllowsLongChainOfForks() throws IOException {
    ForkGroup group = new ForkGroup(1, ForkGroup.Option.DEEP_STACK);
    group.run(() -> descend(group, 30_000));
    assertEquals(30_000, leaves.get());
  }

  private void descend(ForkGroup group, int levels) {
    if (leaves.incrementAndGet() < levels) {
      group.fork(() -> descend(group, levels));
    }
  }
}
