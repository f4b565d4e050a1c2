package io.skerry.transport.marshal;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

final class ArrayPoolTest {
  private final ArrayPool pool = new ArrayPool(1 << 20);

  private byte[] acquireAndRelease(int length) {
    byte[] array = pool.acquire(length);
    pool.release(array);
    return array;
  }

  @Test
  void singleLargeArrayDoesNotDisplacePooledArrays() {
    byte[] typical = acquireAndRelease(1_000);
    assertNotSame(acquireAndRelease(500_000), pool.acquire(500_000));
    assertSame(typical, pool.acquire(1_000));
  }

  @Test
  void poolAdaptsToRequestedSize() {
    byte[] large = acquireAndRelease(500_000);
    assertSame(large, acquireAndRelease(500_000));
    for (int i = 0; i < 20; i++) {
      assertNotSame(large, acquireAndRelease(1_000));
    }
    assertSame(acquireAndRelease(1_000), pool.acquire(1_000));
  }
}
