package io.skerry.client.internal.write;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class WrittenRangesTest {
  @Test
  void matchesBitSetModel() {
    long seed = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> compareWithBits(new Random(seed)), "-Dseed=" + seed);
  }

  private static void compareWithBits(Random random) {
    WrittenRanges ranges = new WrittenRanges();
    BitSet bits = new BitSet();
    for (int i = 0; i < 20_000; i++) {
      int start = random.nextInt(300);
      int end = start + random.nextInt(12);
      boolean overlap = !bits.get(start, end).isEmpty();
      assertEquals(overlap, ranges.overlaps(start, end), "step " + i);
      if (overlap && random.nextInt(20) == 0) {
        ranges.clear();
        bits.clear();
      } else if (!overlap) {
        ranges.add(start, end);
        bits.set(start, end);
      }
      assertEquals(bits.length(), ranges.end(), "step " + i);
      assertEquals(bits.isEmpty(), ranges.isEmpty());
    }
  }
}
