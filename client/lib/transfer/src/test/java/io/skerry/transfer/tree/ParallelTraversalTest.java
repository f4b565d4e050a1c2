package io.skerry.transfer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelTraversalTest {
  private final ParallelTraversal traversal = new ParallelTraversal(3);
  private final AtomicInteger leaves = new AtomicInteger();

  @Test
  void workersAndCallerRunConcurrently() {
    Phaser barrier = new Phaser(4);
    for (int i = 0; i < 4; i++) {
      traversal.run(barrier::arriveAndAwaitAdvance);
    }
    assertEquals(1, barrier.getPhase());
  }

  @Test
  void drainWaitsForNestedTasks() throws InterruptedException {
    for (int round = 1; round <= 3; round++) {
      traversal.run(() -> branch(10));
      traversal.drain();
      assertEquals(1_024 * round, leaves.get());
    }
  }

  private void branch(int levels) {
    if (levels == 0) {
      leaves.incrementAndGet();
      return;
    }
    traversal.run(() -> branch(levels - 1));
    traversal.run(() -> branch(levels - 1));
  }
}
