package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PauseAwareClockTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void pausesCountForAtMostThreeSeconds() {
    AtomicLong clock = new AtomicLong();
    PauseAwareClock time = new PauseAwareClock(clock::get);
    for (int i = 0; i < 100; i++) {
      assertEquals(clock.addAndGet(SECOND / 10), time.read());
    }
    clock.addAndGet(3_600 * SECOND);
    assertEquals(13 * SECOND, time.read());
    clock.addAndGet(2 * SECOND);
    assertEquals(15 * SECOND, time.read());
  }
}
