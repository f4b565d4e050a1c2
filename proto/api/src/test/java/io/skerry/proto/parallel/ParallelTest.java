package io.skerry.proto.parallel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelTest {
  private static final List<Integer> INPUTS = IntStream.range(0, 100).boxed().toList();

  private final Set<Integer> seen = ConcurrentHashMap.newKeySet();

  private void failFromThird(int input) throws IOException {
    seen.add(input);
    if (input >= 2) {
      throw new IOException("input " + input);
    }
  }

  @Test
  void mapUsesExactlyItsThreadsAndKeepsInputOrder() throws IOException {
    Phaser barrier = new Phaser(4);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    List<Integer> results =
        new Parallel(4)
            .map(
                INPUTS,
                input -> {
                  threads.add(Thread.currentThread());
                  barrier.arriveAndAwaitAdvance();
                  return input;
                });
    assertEquals(INPUTS, results);
    assertEquals(4, threads.size());
  }

  @Test
  void nestedCallsShareTheHelpers() throws IOException {
    Parallel parallel = new Parallel(2);
    Phaser barrier = new Phaser(2);
    parallel.forEach(
        List.of(0, 1),
        outer -> {
          Thread caller = Thread.currentThread();
          barrier.arriveAndAwaitAdvance();
          List<Thread> threads = parallel.map(INPUTS, inner -> Thread.currentThread());
          barrier.arriveAndAwaitAdvance();
          assertEquals(Set.of(caller), Set.copyOf(threads));
        });
  }

  @Test
  void failureStartsNoFurtherInput() {
    var e =
        assertThrows(IOException.class, () -> new Parallel(1).forEach(INPUTS, this::failFromThird));
    assertEquals("input 2", e.getMessage());
    assertEquals(Set.of(0, 1, 2), seen);
  }

  @Test
  void attemptAllRunsEveryInputAndThrowsTheEarliestFailure() {
    var e =
        assertThrows(
            IOException.class, () -> new Parallel(8).attemptAll(INPUTS, this::failFromThird));
    assertEquals("input 2", e.getMessage());
    assertEquals(Set.copyOf(INPUTS), seen);
  }

  @Test
  void interruptStartsNoFurtherInput() {
    Parallel.Action<Integer> interrupt =
        input -> {
          seen.add(input);
          Thread.currentThread().interrupt();
        };
    assertThrows(InterruptedIOException.class, () -> new Parallel(1).attemptAll(INPUTS, interrupt));
    assertTrue(Thread.interrupted());
    assertEquals(Set.of(0), seen);
  }
}
