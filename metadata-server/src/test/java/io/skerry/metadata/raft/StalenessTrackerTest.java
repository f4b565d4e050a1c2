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
    assertFalse(freshness.isWithin(AGE));
    ClockReading asked = freshness.now();
    pass(Duration.ofSeconds(4));
    freshness.confirm(asked);
    pass(Duration.ofSeconds(6));
    assertTrue(freshness.isWithin(AGE));
    pass(Duration.ofMillis(2));
    assertFalse(freshness.isWithin(AGE));
  }

  @Test
  void anEarlierQuestionMakesNothingOlder() {
    ClockReading early = freshness.now();
    pass(AGE);
    freshness.confirm(freshness.now());
    freshness.confirm(early);
    pass(Duration.ofSeconds(1));
    assertTrue(freshness.isWithin(AGE));
  }

  @Test
  void aMachineThatWasSuspendedKnowsNothing() {
    freshness.confirm(freshness.now());
    pass(Duration.ofSeconds(1), Duration.ofMinutes(5)); // the monotonic clock stood still
    assertFalse(freshness.isWithin(AGE));
  }

  @Test
  void isAskedForAgainInTimeByOneAtATime() {
    freshness.confirm(freshness.now());
    pass(AGE.dividedBy(2));
    assertFalse(freshness.tryStartRefresh(AGE, TIMEOUT));
    pass(Duration.ofMillis(2));
    assertTrue(freshness.tryStartRefresh(AGE, TIMEOUT));
    assertFalse(freshness.tryStartRefresh(AGE, TIMEOUT), "somebody asks already");
    pass(TIMEOUT.plusMillis(2));
    assertTrue(freshness.tryStartRefresh(AGE, TIMEOUT), "the question was lost");
    freshness.confirm(freshness.now());
    assertFalse(freshness.tryStartRefresh(AGE, TIMEOUT));
  }
}
