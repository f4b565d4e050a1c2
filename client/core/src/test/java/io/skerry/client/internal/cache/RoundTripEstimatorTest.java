package io.skerry.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RoundTripEstimatorTest {
  private static final long MILLI = 1_000_000;
  private static final long USABLE = 300 * MILLI;

  private final RoundTripEstimator trips = new RoundTripEstimator();

  private void took(int times, long millis) {
    for (int i = 0; i < times; i++) {
      trips.addSample(millis * MILLI, USABLE);
    }
  }

  @Test
  void oneQuickAnswerAmongTheLastShowsThatTheLeaderIsNear() {
    for (int round = 0; round < 2; round++) {
      took(RoundTripEstimator.SAMPLES - 1, 80);
      assertFalse(trips.isHighLatency());
      took(1, 80);
      assertTrue(trips.isHighLatency());
      took(1, 1);
    }
  }

  @Test
  void theNextRenewalIsAnsweredBeforeTheLastIsUsedUp() {
    for (long millis = 0; millis < 280; millis++) {
      took(RoundTripEstimator.SAMPLES, millis);
      assertTrue(trips.renewalIntervalNanos(USABLE) + millis * MILLI < USABLE, millis + " ms");
    }
  }

  @Test
  void nobodyHurriesWhoIsNearOrTooFar() {
    assertEquals(USABLE / 2, trips.renewalIntervalNanos(USABLE));
    took(RoundTripEstimator.SAMPLES, 300);
    assertFalse(trips.isHighLatency(), "nothing that is asked ahead could be used");
    assertEquals(USABLE / 2, trips.renewalIntervalNanos(USABLE));
  }
}
