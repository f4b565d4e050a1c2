package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class GroupHeartbeatLoopTest {
  @Test
  void heartbeatIntervalFollowsTaskCompletionRate() {
    assertEquals(1_000, intervalAt(10));
    assertEquals(100, intervalAt(1_000));
    assertEquals(500, GroupHeartbeatLoop.nextBusyIntervalMillis(1_000, 0, 0));
  }

  private static long intervalAt(int fetchesPerSecond) {
    long millis = 400;
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      millis =
          GroupHeartbeatLoop.nextBusyIntervalMillis(
              millis, FetchQueue.MAX_WAITING, (int) (fetchesPerSecond * millis / 1_000));
    }
    return millis;
  }
}
