package io.skerry.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// Tests that a benchmark phase counts failures.
class PhaseTest {
  @Test
  void threadDeathCountsAsError() throws InterruptedException {
    Phase.Operation failing =
        (thread, count) -> {
          if (thread == 1) {
            throw new OutOfMemoryError("no heap");
          }
          return true;
        };

    Phase.Result result = new Phase("x", new Phase.Limits(2, 60, 5), failing).run();

    assertEquals(5, result.operations());
    assertEquals(1, result.errors());
    assertTrue(result.failure().contains("no heap"), result.failure());
  }

  @Test
  void corruptLastByteCountsAsError() throws InterruptedException {
    int[] lengths = {1, 65_537};
    Phase.Operation corrupting =
        (thread, count) -> {
          byte[] bytes = new byte[lengths[thread]];
          DataPattern.stamp(bytes, bytes.length, 7);
          bytes[bytes.length - 1] ^= (byte) count;
          DataPattern.verify(bytes, bytes.length, 7);
          return true;
        };

    Phase.Result result = new Phase("x", new Phase.Limits(2, 60, 2), corrupting).run();

    assertEquals(2, result.operations());
    assertEquals(2, result.errors());
  }
}
