package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class IdleBackoffTest {
  private final IdleBackoff backoff = new IdleBackoff();

  @BeforeEach
  void becomeIdle() {
    for (int i = 0; i <= IdleBackoff.IDLE_AFTER_HEARTBEATS; i++) {
      assertEquals(0, countSkipped());
      backoff.onResponse(7, /* hasWork= */ false);
    }
  }

  @Test
  void skipsOnlyAfterSuccessfulHeartbeat() {
    assertEquals(IdleBackoff.MAX_SKIPPED, countSkipped());
    assertEquals(0, countSkipped());
    backoff.onResponse(7, /* hasWork= */ false);
    assertEquals(IdleBackoff.MAX_SKIPPED, countSkipped());
  }

  @Test
  void reportsAreNotDelayed() {
    assertFalse(backoff.skip(/* hasReports= */ true));
  }

  @Test
  void commitEndsBackoff() {
    backoff.onResponse(8, /* hasWork= */ false);
    assertEquals(0, countSkipped());
  }

  @Test
  void taskEndsBackoff() {
    backoff.onResponse(7, /* hasWork= */ true);
    assertEquals(0, countSkipped());
  }

  private int countSkipped() {
    int count = 0;
    while (count < 100 && backoff.skip(/* hasReports= */ false)) {
      count++;
    }
    return count;
  }
}
