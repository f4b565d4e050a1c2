package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a batch waits briefly for follow-up requests from the previous batch's callers, and
/// backs off when waiting does not help.
final class GroupCommitDelayTest {
  private static final long REPLICATION_NANOS = 1_000_000;
  private static final int ROUNDS = 1_000;

  private final GroupCommitDelay delay = new GroupCommitDelay();

  @Test
  void singleCallerNeverWaits() {
    delay.onApplied(1, 0, REPLICATION_NANOS, 0);
    assertEquals(0, delay.timeoutNanos(1, 1));
  }

  @Test
  void delayEndsWhenAllCallersReturn() {
    delay.onApplied(15, 1, REPLICATION_NANOS, 0);
    assertEquals(2 * REPLICATION_NANOS - 7, delay.timeoutNanos(15, 7));
    assertEquals(0, delay.timeoutNanos(16, 7));
  }

  @Test
  void largeBatchDoesNotWait() {
    delay.onApplied(500, GroupCommitDelay.MAX_COMMANDS, REPLICATION_NANOS, 0);
    assertEquals(0, delay.timeoutNanos(GroupCommitDelay.MAX_COMMANDS, 0));
  }

  @Test
  void delayIsCappedOnHighLatencyLinks() {
    delay.onApplied(8, 0, 80 * REPLICATION_NANOS, 0);
    assertEquals(GroupCommitDelay.MAX_TIMEOUT_NANOS, delay.timeoutNanos(1, 0));
    assertEquals(0, delay.timeoutNanos(1, GroupCommitDelay.MAX_TIMEOUT_NANOS + 1));
  }

  @Test
  void backsOffWhenIneffectiveAndRecovers() {
    assertTrue(countWaits(0) < ROUNDS / 40);
    assertTrue(countWaits(8) >= ROUNDS - GroupCommitDelay.MAX_BACKOFF_BATCHES);
  }

  /// Open-loop load: requests arrive at a constant rate, independently of responses.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5, 20})
  void openLoopLoadRarelyWaits(int inFlight) {
    long intervalNanos = REPLICATION_NANOS / inFlight;
    int completed = inFlight;
    int waits = 0;
    for (int round = 0; round < ROUNDS; round++) {
      delay.onApplied(completed, inFlight, REPLICATION_NANOS, 0);
      int arrivals = 0;
      while (delay.timeoutNanos(inFlight + arrivals, arrivals * intervalNanos) > 0) {
        arrivals++;
      }
      completed = inFlight + arrivals;
      delay.onProposed(completed, arrivals * intervalNanos);
      waits += arrivals > 0 ? 1 : 0;
    }
    assertTrue(waits < ROUNDS / 40, waits + " batches waited");
  }

  /// Returns how many batches wait when `returning` of eight callers send their next request in
  /// time.
  private int countWaits(int returning) {
    int waits = 0;
    for (int round = 0; round < ROUNDS; round++) {
      delay.onApplied(8, 1, REPLICATION_NANOS, 0);
      boolean waiting = delay.timeoutNanos(1, 0) > 0;
      delay.onProposed(waiting ? 1 + returning : 1, waiting ? REPLICATION_NANOS : 0);
      waits += waiting ? 1 : 0;
    }
    return waits;
  }
}
