package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.raft.lease.ClockReading;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// P2: what a follower says about the age of its rows.
final class StalenessTrackerTest {
  private static final Duration AGE = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private long nanos = Long.MAX_VALUE - 5; // the clock overflows on its way
  private long millis = 1_000_000;
  private final StalenessTracker freshness =
      new StalenessTracker(() -> new ClockReading(nanos, millis));

  private void pass(Duration monotonic, Duration wall) {
    nanos += monotonic.toNanos();
    millis += wall.toMillis();
  }

  private void pass(Duration both) {
    pass(both, both);
  }

  @Test
  void countsFromTheQuestionNotFromTheAnswer() {
    assertFalse(freshness.within(AGE));
    ClockReading asked = freshness.asking();
    pass(Duration.ofSeconds(4));
    freshness.confirmed(asked);
    pass(Duration.ofSeconds(6));
    assertTrue(freshness.within(AGE));
    pass(Duration.ofMillis(2));
    assertFalse(freshness.within(AGE));
  }

  @Test
  void anEarlierQuestionMakesNothingOlder() {
    ClockReading early = freshness.asking();
    pass(AGE);
    freshness.confirmed(freshness.asking());
    freshness.confirmed(early);
    pass(Duration.ofSeconds(1));
    assertTrue(freshness.within(AGE));
  }

  @Test
  void aMachineThatWasSuspendedKnowsNothing() {
    freshness.confirmed(freshness.asking());
    pass(Duration.ofSeconds(1), Duration.ofMinutes(5)); // the monotonic clock stood still
    assertFalse(freshness.within(AGE));
  }

  @Test
  void isAskedForAgainInTimeByOneAtATime() {
    freshness.confirmed(freshness.asking());
    pass(AGE.dividedBy(2));
    assertFalse(freshness.due(AGE, TIMEOUT));
    pass(Duration.ofMillis(2));
    assertTrue(freshness.due(AGE, TIMEOUT));
    assertFalse(freshness.due(AGE, TIMEOUT), "somebody asks already");
    pass(TIMEOUT.plusMillis(2));
    assertTrue(freshness.due(AGE, TIMEOUT), "the question was lost");
    freshness.confirmed(freshness.asking());
    assertFalse(freshness.due(AGE, TIMEOUT));
  }
}
