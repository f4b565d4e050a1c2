package io.skerry.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SchedulerTest {
  private static final int FAN_OUT = 10;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Scheduler scheduler = new Scheduler(8, failures::add);
  private final AtomicInteger waiting = new AtomicInteger(1);
  private final AtomicInteger mostWaiting = new AtomicInteger();
  private final AtomicInteger visited = new AtomicInteger();
  private final Scheduler.Batcher<Integer> directories =
      scheduler.batcher(16, batch -> batch.forEach(this::expand));

  private void visit(int depth) {
    visited.incrementAndGet();
    waiting.decrementAndGet();
    if (depth > 0) {
      directories.add(depth, 0);
    }
  }

  private void expand(int depth) {
    mostWaiting.accumulateAndGet(waiting.addAndGet(FAN_OUT), Math::max);
    scheduler.submit(Collections.nCopies(FAN_OUT, () -> visit(depth - 1)));
  }

  @Test
  void visitsALargeTreeWithFewWaitingTasks() throws InterruptedException {
    scheduler.submit(List.of(() -> visit(5)));
    scheduler.awaitIdle();
    scheduler.close();
    assertEquals(List.of(), failures);
    assertEquals(111_111, visited.get());
    assertTrue(mostWaiting.get() < 20_000, mostWaiting::toString);
  }
}
