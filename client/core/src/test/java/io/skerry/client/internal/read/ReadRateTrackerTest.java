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
    pace.recordBytes(ReadRateTracker.WINDOW_BYTES);
  }

  @Test
  void aShortStreamIsNotFast() {
    pace.recordBytes(ReadRateTracker.WINDOW_BYTES - 1);
    assertFalse(pace.isFast());
    pace.recordBytes(1);
    assertTrue(pace.isFast());
  }

  @Test
  void theLastStretchDecides() {
    stretch(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(pace.isFast());
    stretch(ReadRateTracker.WINDOW_NANOS);
    assertTrue(pace.isFast());
    stretch(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(pace.isFast());
  }

  @Test
  void aPauseOrAJumpEndsItAtOnce() {
    stretch(0);
    clock.addAndGet(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(pace.isFast());
    stretch(0);
    stretch(0);
    pace.restart();
    assertFalse(pace.isFast());
  }
}
