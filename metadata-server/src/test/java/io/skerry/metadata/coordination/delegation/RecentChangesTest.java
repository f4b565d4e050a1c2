package io.skerry.metadata.coordination.delegation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P2: whatever is swept away, nothing is granted that has changed since it was read.
final class RecentChangesTest {
  private static final long REST = 1_000_000_000;
  private static final DelegationKey FILE = new DelegationKey(1, 5);
  private static final DelegationKey OTHER = new DelegationKey(1, 6);

  private final long start = Long.MAX_VALUE - Duration.ofNanos(5).toNanos(); // it overflows soon
  private final RecentChanges changes = new RecentChanges(REST, start);

  private boolean atRest(DelegationKey subject, long read, long now) {
    return changes.areStable(Set.of(subject), start + read, start + now);
  }

  @Test
  void aSweepLeavesWhatIsInFlightHoweverLong() {
    RecentChanges.KeyState first = changes.beginChange(FILE);
    RecentChanges.KeyState second = changes.beginChange(FILE);
    first.endChange(start + 1);
    changes.sweep(start + 5 * REST);
    assertFalse(atRest(FILE, 5 * REST, 5 * REST));

    second.endChange(start + 6 * REST);
    assertFalse(atRest(FILE, 6 * REST + 1, 7 * REST - 1));
    assertTrue(atRest(FILE, 6 * REST + 1, 7 * REST));
  }

  @Test
  void aReadThatAChangeHasOvertakenGetsNothingBeforeASweepOrAfter() {
    DelegationKey names = FILE.asSiblings(); // they need no rest
    changes.beginChange(names).endChange(start + REST);
    changes.sweep(start + 2 * REST - 1);
    assertFalse(atRest(names, REST, 2 * REST - 1));
    assertTrue(atRest(names, REST + 1, 2 * REST - 1));

    changes.sweep(start + 3 * REST);
    assertFalse(atRest(names, REST, 3 * REST));
  }

  @Test
  void whenTooMuchIsKnownEarlierReadsGetNothingAndFlightsStay() {
    changes.beginChange(FILE);
    for (int i = 0; i < RecentChanges.MAX_INODES; i++) {
      changes.beginChange(new DelegationKey(2, i)).endChange(start + 2);
    }
    changes.sweep(start + 3);

    assertFalse(atRest(new DelegationKey(2, 0), 1, 4));
    assertTrue(atRest(new DelegationKey(2, 0), 4, 4), "it is forgotten");
    assertFalse(atRest(FILE, 4, 4));
  }

  @Test
  void aFlightFromBeforeARestartEndsNoLaterOne() {
    RecentChanges.KeyState old = changes.beginChange(FILE);
    changes.reset(start + 2);
    changes.beginChange(FILE);
    old.endChange(start + 3);

    assertTrue(changes.isInFlight(FILE));
    assertFalse(atRest(OTHER, 1, 4));
    assertTrue(atRest(OTHER, 3, 4));
  }
}
