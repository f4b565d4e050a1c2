package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.raft.lease.ClockReading;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// P2: tests how a follower bounds the staleness of its state.
final class StalenessTrackerTest {
  private static final Duration MAX_AGE = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private long nanos = Long.MAX_VALUE - 5; // overflows during the test
  private long millis = 1_000_000;
  private final StalenessTracker tracker =
      new StalenessTracker(() -> new ClockReading(nanos, millis));

  private void advance(Duration monotonic, Duration wall) {
    nanos += monotonic.toNanos();
    millis += wall.toMillis();
  }

  private void advance(Duration both) {
    advance(both, both);
  }

  @Test
  void ageIsMeasuredFromRequestTime() {
    assertFalse(tracker.isWithin(MAX_AGE));
    ClockReading requestedAt = tracker.now();
    advance(Duration.ofSeconds(4));
    tracker.confirm(requestedAt);
    advance(Duration.ofSeconds(6));
    assertTrue(tracker.isWithin(MAX_AGE));
    advance(Duration.ofMillis(2));
    assertFalse(tracker.isWithin(MAX_AGE));
  }

  @Test
  void outOfOrderConfirmationIsIgnored() {
    ClockReading early = tracker.now();
    advance(MAX_AGE);
    tracker.confirm(tracker.now());
    tracker.confirm(early);
    advance(Duration.ofSeconds(1));
    assertTrue(tracker.isWithin(MAX_AGE));
  }

  @Test
  void systemSuspendInvalidatesConfirmation() {
    tracker.confirm(tracker.now());
    advance(Duration.ofSeconds(1), Duration.ofMinutes(5)); // the monotonic clock stopped
    assertFalse(tracker.isWithin(MAX_AGE));
  }

  @Test
  void singleRefreshStartsAtHalfTheMaximumAge() {
    tracker.confirm(tracker.now());
    advance(MAX_AGE.dividedBy(2));
    assertFalse(tracker.tryStartRefresh(MAX_AGE, TIMEOUT));
    advance(Duration.ofMillis(2));
    assertTrue(tracker.tryStartRefresh(MAX_AGE, TIMEOUT));
    assertFalse(tracker.tryStartRefresh(MAX_AGE, TIMEOUT), "a refresh is in progress");
    advance(TIMEOUT.plusMillis(2));
    assertTrue(tracker.tryStartRefresh(MAX_AGE, TIMEOUT), "the previous refresh timed out");
    tracker.confirm(tracker.now());
    assertFalse(tracker.tryStartRefresh(MAX_AGE, TIMEOUT));
  }
}
