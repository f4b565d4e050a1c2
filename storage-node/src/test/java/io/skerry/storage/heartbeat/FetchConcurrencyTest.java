package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/// In virtual time: fetches spend a while on a line, and then take turns at a bottleneck.
final class FetchConcurrencyTest {
  private static final int FETCHES = 500;

  private final FetchConcurrency width = new FetchConcurrency(2, 32);
  private final Deque<Long> begun = new ArrayDeque<>();
  private long now;

  /// @param use of the bottleneck, from 0 to 1
  private record Run(double use, int widest) {}

  @Test
  void nearSourcesAreAskedNoMoreHoweverSlowTheyAre() {
    assertEquals(2, run(0, 500).widest());
  }

  @Test
  void aLongLineIsFilledAndLittleMore() {
    assertTrue(run(80, 10).use() > 0.9, "while it widens");
    Run run = run(80, 10);
    assertTrue(run.use() > 0.99 && run.widest() <= 10, run.toString());
  }

  @Test
  void theBoundHoldsOnAnyLine() {
    assertEquals(32, run(400, 1).widest());
  }

  @Test
  void aLineThatGetsThinIsGivenLess() {
    assertEquals(32, run(80, 1).widest());
    assertTrue(run(80, 1_000).use() > 0.95);
    assertEquals(2, run(80, 1_000).widest());
  }

  private Run run(long line, long turn) {
    long start = now;
    int widest = 0;
    for (int i = 0; i < FETCHES; i++) {
      while (begun.size() < width.limit()) {
        begun.add(now);
      }
      widest = Math.max(widest, begun.size());
      long began = begun.remove();
      now = Math.max(now, began + line) + turn;
      width.onCompleted(now - began, line);
    }
    return new Run((double) FETCHES * turn / (now - start), widest);
  }
}
