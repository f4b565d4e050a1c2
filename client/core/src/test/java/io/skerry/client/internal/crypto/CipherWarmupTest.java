package io.skerry.client.internal.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Test;

class CipherWarmupTest {
  private static final int BLOCK = 64 << 10;
  private static final int DUE = CipherWarmup.SLOW_BYTES / BLOCK;
  private static final long SLOW = 2_000_000;
  private static final long FAST = 40_000;

  private static long rounds(CipherWarmup practice, int blocks, int bytes, long nanos) {
    return IntStream.range(0, blocks).filter(i -> practice.recordBlock(bytes, nanos)).count();
  }

  @Test
  void itPractisesWheneverLargeBlocksAreSlowOneAfterTheOther() {
    CipherWarmup practice = new CipherWarmup(Cipher.DECRYPT_MODE);

    assertEquals(0, rounds(practice, 10_000, 1_000, SLOW));
    assertEquals(1, rounds(practice, 2 * DUE - 1, BLOCK, SLOW));
    assertEquals(0, rounds(practice, 10_000, BLOCK, FAST));
    assertEquals(0, rounds(practice, DUE - 1, BLOCK, SLOW));
    assertEquals(1, rounds(practice, 1, BLOCK, SLOW));
  }

  @Test
  void smallFilesCountOnceTheirBytesAreSlowAndNotJustTheirPreparation() {
    CipherWarmup practice = new CipherWarmup(Cipher.ENCRYPT_MODE);
    int small = 4 << 10;

    assertEquals(0, rounds(practice, 10_000, small, FAST));
    assertEquals(1, rounds(practice, CipherWarmup.SLOW_BYTES / small, small, SLOW / 16));
  }

  @Test
  void itGivesUpWhereNothingHelps() {
    CipherWarmup practice = new CipherWarmup(Cipher.ENCRYPT_MODE);

    assertEquals(CipherWarmup.MAX_ROUNDS, rounds(practice, 100 * DUE, BLOCK, SLOW));
  }
}
