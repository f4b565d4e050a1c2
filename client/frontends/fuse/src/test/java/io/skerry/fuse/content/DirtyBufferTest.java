package io.skerry.fuse.content;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.fuse.content.DirtyBuffer.DirtyRange;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// Tests the dirty buffer, using a plain array as the model.
final class DirtyBufferTest {
  private static final int FILE_BYTES = 3_000;

  @Test
  void sequentialWritesAreCoalesced() {
    DirtyBuffer buffer = new DirtyBuffer(new AtomicLong());
    for (int i = 0; i < 100; i++) {
      buffer.put(i * 10L, new byte[10]);
    }
    assertEquals(1, buffer.count());
    assertEquals(1_000, buffer.bytes());
    assertEquals(1_000, buffer.end());
  }

  @Test
  void coalescingStopsAtOneMebibyte() {
    DirtyBuffer buffer = new DirtyBuffer(new AtomicLong());
    for (int i = 0; i < 3; i++) {
      buffer.put(i * 700_000L, new byte[700_000]);
    }
    assertEquals(3, buffer.count());
    buffer.put(100, new byte[0]);
    assertEquals(2_100_000, buffer.bytes());
  }

  @Test
  void lastWriteWins(TestReporter reporter) {
    long seed = Long.getLong("seed", System.nanoTime());
    reporter.publishEntry("seed", String.valueOf(seed));
    assertDoesNotThrow(() -> writeAtRandom(new Random(seed)), "-Dseed=" + seed);
  }

  private static void writeAtRandom(Random random) {
    for (int round = 0; round < 300; round++) {
      DirtyBuffer buffer = new DirtyBuffer(new AtomicLong());
      byte[] model = new byte[FILE_BYTES];
      BitSet written = new BitSet(FILE_BYTES);
      for (int i = 0; i < 30; i++) {
        byte[] piece = new byte[1 + random.nextInt(200)];
        random.nextBytes(piece);
        int offset = random.nextInt(FILE_BYTES - piece.length);
        buffer.put(offset, piece.clone());
        System.arraycopy(piece, 0, model, offset, piece.length);
        written.set(offset, offset + piece.length);
        check(buffer, model, written, random.nextInt(FILE_BYTES));
      }
      assertEquals(written.cardinality(), buffer.bytes());
      assertEquals(written.length(), buffer.end());
      assertDrainMatches(buffer, model, written);
    }
  }

  private static void check(DirtyBuffer buffer, byte[] model, BitSet written, int from) {
    int to = Math.min(FILE_BYTES, from + 400);
    byte[] actual = new byte[FILE_BYTES];
    BitSet covered = new BitSet(FILE_BYTES);
    for (DirtyRange range : buffer.copyRange(from, to)) {
      int offset = (int) range.position();
      System.arraycopy(range.content(), 0, actual, offset, range.length());
      covered.set(offset, offset + range.length());
    }
    BitSet expected = (BitSet) written.clone();
    expected.clear(0, from);
    expected.clear(to, FILE_BYTES);
    assertEquals(expected, covered);
    covered.stream().forEach(i -> assertEquals(model[i], actual[i]));
  }

  private static void assertDrainMatches(DirtyBuffer buffer, byte[] model, BitSet written) {
    byte[] actual = new byte[FILE_BYTES];
    long end = 0;
    List<DirtyRange> all = buffer.drain();
    for (DirtyRange range : all) {
      assertTrue(range.position() >= end);
      end = range.position() + range.length();
      System.arraycopy(range.content(), 0, actual, (int) range.position(), range.length());
    }
    byte[] expected = new byte[FILE_BYTES];
    written.stream().forEach(i -> expected[i] = model[i]);
    assertArrayEquals(expected, actual);
    assertTrue(buffer.isEmpty());
    assertEquals(0, buffer.bytes());
  }
}
