package io.skerry.client.internal.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class SuspendAwareClockTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void detectsSuspendAfterBackwardStepAndIgnoresJitter() {
    SuspendAwareClock.SuspendTime suspended =
        new SuspendAwareClock.SuspendTime(0, 0).observe(-3_600 * SECOND);
    for (int i = 0; i < 100; i++) {
      suspended = suspended.observe(-3_600 * SECOND - SECOND / 100).observe(-3_600 * SECOND);
    }
    assertEquals(60 * SECOND, suspended.observe(-3_540 * SECOND).nanos());
  }
}
