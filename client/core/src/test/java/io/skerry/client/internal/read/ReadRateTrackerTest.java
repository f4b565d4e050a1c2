package io.skerry.client.internal.read;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ReadRateTrackerTest {
  private final AtomicLong clock = new AtomicLong();
  private final ReadRateTracker pace = new ReadRateTracker(clock::get);

  private void stretch(long nanos) {
    clock.addAndGet(nanos);
    pace.took(ReadRateTracker.STRETCH_BYTES);
  }

  @Test
  void aShortStreamIsNotFast() {
    pace.took(ReadRateTracker.STRETCH_BYTES - 1);
    assertFalse(pace.fast());
    pace.took(1);
    assertTrue(pace.fast());
  }

  @Test
  void theLastStretchDecides() {
    stretch(ReadRateTracker.STRETCH_NANOS + 1);
    assertFalse(pace.fast());
    stretch(ReadRateTracker.STRETCH_NANOS);
    assertTrue(pace.fast());
    stretch(ReadRateTracker.STRETCH_NANOS + 1);
    assertFalse(pace.fast());
  }

  @Test
  void aPauseOrAJumpEndsItAtOnce() {
    stretch(0);
    clock.addAndGet(ReadRateTracker.STRETCH_NANOS + 1);
    assertFalse(pace.fast());
    stretch(0);
    stretch(0);
    pace.restart();
    assertFalse(pace.fast());
  }
}
