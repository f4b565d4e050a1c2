package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RewindableIteratorTest {
  private static final int CAPACITY = 8;

  private final RewindableIterator<Integer> iterator =
      new RewindableIterator<>(IntStream.range(0, 30).iterator(), CAPACITY);

  private void assertYields(int from, int to) {
    for (int i = from; i < to; i++) {
      assertEquals(i, iterator.peek());
      iterator.next();
    }
  }

  @Test
  void rewindReplaysBufferedElements() {
    assertYields(0, 21);
    assertTrue(iterator.rewindTo(13));
    assertYields(13, 17);
    assertTrue(iterator.rewindTo(15));
    assertYields(15, 30);
    assertNull(iterator.peek());
    assertTrue(iterator.rewindTo(22));
    assertYields(22, 30);
  }

  @Test
  void rewindOutsideBufferFails() {
    assertYields(0, 20);
    assertFalse(iterator.rewindTo(11));
    assertFalse(iterator.rewindTo(21));
    assertYields(20, 30);
  }
}
