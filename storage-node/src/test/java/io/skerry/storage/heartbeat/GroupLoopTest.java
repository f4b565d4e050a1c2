package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class GroupLoopTest {
  @Test
  void ordersAreAskedForAsFastAsTheyAreCarriedOut() {
    assertEquals(1_000, pauseAt(10));
    assertEquals(100, pauseAt(1_000));
    assertEquals(500, GroupHeartbeatLoop.nextBusyIntervalMillis(1_000, 0, 0));
  }

  private static long pauseAt(int fetchesPerSecond) {
    long millis = 400;
    for (int beat = 0; beat < 10; beat++) {
      millis =
          GroupHeartbeatLoop.nextBusyIntervalMillis(
              millis, FetchQueue.MAX_WAITING, (int) (fetchesPerSecond * millis / 1_000));
    }
    return millis;
  }
}
