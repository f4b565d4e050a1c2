package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RewindableIteratorTest {
  private static final int KEPT = 8;

  private final RewindableIterator<Integer> steps =
      new RewindableIterator<>(IntStream.range(0, 30).iterator(), KEPT);

  private void passes(int from, int to) {
    for (int i = from; i < to; i++) {
      assertEquals(i, steps.peek());
      steps.next();
    }
  }

  @Test
  void whatWasPassedLastComesAgain() {
    passes(0, 21);
    assertTrue(steps.rewindTo(13));
    passes(13, 17);
    assertTrue(steps.rewindTo(15));
    passes(15, 30);
    assertNull(steps.peek());
    assertTrue(steps.rewindTo(22));
    passes(22, 30);
  }

  @Test
  void whatLiesFurtherBackIsGone() {
    passes(0, 20);
    assertFalse(steps.rewindTo(11));
    assertFalse(steps.rewindTo(21));
    passes(20, 30);
  }
}
