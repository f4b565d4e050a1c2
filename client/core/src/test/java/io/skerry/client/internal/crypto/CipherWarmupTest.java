package io.skerry.client.internal.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Test;

class CipherWarmupTest {
  private static final int BLOCK = 64 << 10;
  private static final int THRESHOLD_BLOCKS = CipherWarmup.SLOW_BYTES / BLOCK;
  private static final long SLOW_NANOS = 2_000_000;
  private static final long FAST_NANOS = 40_000;

  private static long rounds(CipherWarmup warmup, int blocks, int bytes, long nanos) {
    return IntStream.range(0, blocks).filter(i -> warmup.recordBlock(bytes, nanos)).count();
  }

  @Test
  void consecutiveSlowBlocksTriggerWarmup() {
    CipherWarmup warmup = new CipherWarmup(Cipher.DECRYPT_MODE);

    assertEquals(0, rounds(warmup, 10_000, 1_000, SLOW_NANOS));
    assertEquals(1, rounds(warmup, 2 * THRESHOLD_BLOCKS - 1, BLOCK, SLOW_NANOS));
    assertEquals(0, rounds(warmup, 10_000, BLOCK, FAST_NANOS));
    assertEquals(0, rounds(warmup, THRESHOLD_BLOCKS - 1, BLOCK, SLOW_NANOS));
    assertEquals(1, rounds(warmup, 1, BLOCK, SLOW_NANOS));
  }

  @Test
  void setupCostOfSmallBlocksIsDiscounted() {
    CipherWarmup warmup = new CipherWarmup(Cipher.ENCRYPT_MODE);
    int small = 4 << 10;

    assertEquals(0, rounds(warmup, 10_000, small, FAST_NANOS));
    assertEquals(1, rounds(warmup, CipherWarmup.SLOW_BYTES / small, small, SLOW_NANOS / 16));
  }

  @Test
  void stopsAfterMaxRounds() {
    CipherWarmup warmup = new CipherWarmup(Cipher.ENCRYPT_MODE);

    assertEquals(
        CipherWarmup.MAX_ROUNDS, rounds(warmup, 100 * THRESHOLD_BLOCKS, BLOCK, SLOW_NANOS));
  }
}
