package io.skerry.transport.marshal;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

final class ArrayPoolTest {
  private final ArrayPool pool = new ArrayPool(1 << 20);

  private byte[] returned(int length) {
    byte[] array = pool.acquire(length);
    pool.release(array);
    return array;
  }

  @Test
  void oneLargeMessageSpoilsNothing() {
    byte[] usual = returned(1_000);
    assertNotSame(returned(500_000), pool.acquire(500_000));
    assertSame(usual, pool.acquire(1_000));
  }

  @Test
  void whatIsAskedForFromNowOnIsKept() {
    byte[] large = returned(500_000);
    assertSame(large, returned(500_000));
    for (int i = 0; i < 20; i++) {
      assertNotSame(large, returned(1_000));
    }
    assertSame(returned(1_000), pool.acquire(1_000));
  }
}
