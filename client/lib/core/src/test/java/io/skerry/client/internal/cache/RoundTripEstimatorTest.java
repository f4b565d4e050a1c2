package io.skerry.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RoundTripEstimatorTest {
  private static final long MILLI = 1_000_000;
  private static final long USABLE_LEASE = 300 * MILLI;

  private final RoundTripEstimator estimator = new RoundTripEstimator();

  private void addSamples(int times, long millis) {
    for (int i = 0; i < times; i++) {
      estimator.addSample(millis * MILLI, USABLE_LEASE);
    }
  }

  @Test
  void oneRecentFastSampleMeansLowLatency() {
    for (int round = 0; round < 2; round++) {
      addSamples(RoundTripEstimator.SAMPLES - 1, 80);
      assertFalse(estimator.isHighLatency());
      addSamples(1, 80);
      assertTrue(estimator.isHighLatency());
      addSamples(1, 1);
    }
  }

  @Test
  void renewalCompletesBeforeLeaseExpires() {
    for (long millis = 0; millis < 280; millis++) {
      addSamples(RoundTripEstimator.SAMPLES, millis);
      assertTrue(
          estimator.renewalIntervalNanos(USABLE_LEASE) + millis * MILLI < USABLE_LEASE,
          millis + " ms");
    }
  }

  @Test
  void usesDefaultIntervalAtLowOrExcessiveLatency() {
    assertEquals(USABLE_LEASE / 2, estimator.renewalIntervalNanos(USABLE_LEASE));
    addSamples(RoundTripEstimator.SAMPLES, 300);
    assertFalse(estimator.isHighLatency(), "prefetched entries would expire before use");
    assertEquals(USABLE_LEASE / 2, estimator.renewalIntervalNanos(USABLE_LEASE));
  }
}
