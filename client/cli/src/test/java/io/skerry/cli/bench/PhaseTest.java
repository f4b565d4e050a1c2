package io.skerry.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// What goes wrong in a benchmark is counted.
class PhaseTest {
  @Test
  void aThreadThatDiesIsAnError() throws InterruptedException {
    Phase.Operation starving =
        (thread, count) -> {
          if (thread == 1) {
            throw new OutOfMemoryError("no heap");
          }
          return true;
        };

    Phase.Result measured = new Phase("x", new Phase.Limits(2, 60, 5), starving).run();

    assertEquals(5, measured.operations());
    assertEquals(1, measured.errors());
    assertTrue(measured.failure().contains("no heap"), measured.failure());
  }

  @Test
  void aWrongLastByteIsAnError() throws InterruptedException {
    int[] lengths = {1, 65_537};
    Phase.Operation spoiling =
        (thread, count) -> {
          byte[] bytes = new byte[lengths[thread]];
          DataPattern.stamp(bytes, bytes.length, 7);
          bytes[bytes.length - 1] ^= (byte) count;
          DataPattern.verify(bytes, bytes.length, 7);
          return true;
        };

    Phase.Result measured = new Phase("x", new Phase.Limits(2, 60, 2), spoiling).run();

    assertEquals(2, measured.operations());
    assertEquals(2, measured.errors());
  }
}
