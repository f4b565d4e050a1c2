package io.skerry.client.internal.read;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ReadRateTrackerTest {
  private final AtomicLong clock = new AtomicLong();
  private final ReadRateTracker tracker = new ReadRateTracker(clock::get);

  private void readWindow(long nanos) {
    clock.addAndGet(nanos);
    tracker.recordBytes(ReadRateTracker.WINDOW_BYTES);
  }

  @Test
  void aShortStreamIsNotFast() {
    tracker.recordBytes(ReadRateTracker.WINDOW_BYTES - 1);
    assertFalse(tracker.isFast());
    tracker.recordBytes(1);
    assertTrue(tracker.isFast());
  }

  @Test
  void latestWindowDeterminesRate() {
    readWindow(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(tracker.isFast());
    readWindow(ReadRateTracker.WINDOW_NANOS);
    assertTrue(tracker.isFast());
    readWindow(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(tracker.isFast());
  }

  @Test
  void pauseOrSeekResetsRate() {
    readWindow(0);
    clock.addAndGet(ReadRateTracker.WINDOW_NANOS + 1);
    assertFalse(tracker.isFast());
    readWindow(0);
    readWindow(0);
    tracker.restart();
    assertFalse(tracker.isFast());
  }
}
