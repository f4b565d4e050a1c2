package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A batch waits for those who were just answered, not for long, and seldom in vain.
final class GroupCommitDelayTest {
  private static final long FLIGHT = 1_000_000;
  private static final int ROUNDS = 1_000;

  private final GroupCommitDelay gathering = new GroupCommitDelay();

  @Test
  void aCallerAloneNeverWaits() {
    gathering.onApplied(1, 0, FLIGHT, 0);
    assertEquals(0, gathering.timeoutNanos(1, 1));
  }

  @Test
  void aBatchGoesWhenAllAreBack() {
    gathering.onApplied(15, 1, FLIGHT, 0);
    assertEquals(2 * FLIGHT - 7, gathering.timeoutNanos(15, 7));
    assertEquals(0, gathering.timeoutNanos(16, 7));
  }

  @Test
  void aLargeBatchWaitsForNobody() {
    gathering.onApplied(500, GroupCommitDelay.MAX_COMMANDS, FLIGHT, 0);
    assertEquals(0, gathering.timeoutNanos(GroupCommitDelay.MAX_COMMANDS, 0));
  }

  @Test
  void aLongLineMakesNobodyWaitLonger() {
    gathering.onApplied(8, 0, 80 * FLIGHT, 0);
    assertEquals(GroupCommitDelay.MAX_TIMEOUT_NANOS, gathering.timeoutNanos(1, 0));
    assertEquals(0, gathering.timeoutNanos(1, GroupCommitDelay.MAX_TIMEOUT_NANOS + 1));
  }

  @Test
  void waitingThatIsInVainBecomesRareAndComesBackWhenItPays() {
    assertTrue(waits(0) < ROUNDS / 40);
    assertTrue(waits(8) >= ROUNDS - GroupCommitDelay.MAX_BACKOFF_BATCHES);
  }

  /// Requests of many clients at a steady rate, of which none depends on an answer.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5, 20})
  void thoseWhoComeAnywayAreSeldomWaitedFor(int inFlight) {
    long apart = FLIGHT / inFlight;
    int answered = inFlight;
    int waits = 0;
    for (int round = 0; round < ROUNDS; round++) {
      gathering.onApplied(answered, inFlight, FLIGHT, 0);
      int more = 0;
      while (gathering.timeoutNanos(inFlight + more, more * apart) > 0) {
        more++;
      }
      answered = inFlight + more;
      gathering.onProposed(answered, more * apart);
      waits += more > 0 ? 1 : 0;
    }
    assertTrue(waits < ROUNDS / 40, waits + " have waited");
  }

  /// How many batches wait if so many of eight callers come back in time.
  private int waits(int back) {
    int waits = 0;
    for (int round = 0; round < ROUNDS; round++) {
      gathering.onApplied(8, 1, FLIGHT, 0);
      boolean waiting = gathering.timeoutNanos(1, 0) > 0;
      gathering.onProposed(waiting ? 1 + back : 1, waiting ? FLIGHT : 0);
      waits += waiting ? 1 : 0;
    }
    return waits;
  }
}
