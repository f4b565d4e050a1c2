package io.skerry.cli.parallel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelTraversalTest {
  private final ParallelTraversal descents = new ParallelTraversal(3);
  private final AtomicInteger leaves = new AtomicInteger();

  @Test
  void theHelpersAndTheCallerWorkAtOnce() {
    Phaser all = new Phaser(4);
    for (int i = 0; i < 4; i++) {
      descents.run(all::arriveAndAwaitAdvance);
    }
    assertEquals(1, all.getPhase());
  }

  @Test
  void drainingWaitsForWhatHelpersHaveBegun() throws InterruptedException {
    for (int round = 1; round <= 3; round++) {
      descents.run(() -> branch(10));
      descents.drain();
      assertEquals(1_024 * round, leaves.get());
    }
  }

  private void branch(int levels) {
    if (levels == 0) {
      leaves.incrementAndGet();
      return;
    }
    descents.run(() -> branch(levels - 1));
    descents.run(() -> branch(levels - 1));
  }
}
