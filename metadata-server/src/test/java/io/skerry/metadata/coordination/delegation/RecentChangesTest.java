package io.skerry.metadata.coordination.delegation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P2: a key that changed after it was read is never granted, even after old changes are swept.
final class RecentChangesTest {
  private static final long COOLDOWN = 1_000_000_000;
  private static final DelegationKey FILE = new DelegationKey(1, 5);
  private static final DelegationKey OTHER = new DelegationKey(1, 6);

  private final long start = Long.MAX_VALUE - Duration.ofNanos(5).toNanos(); // overflows
  private final RecentChanges changes = new RecentChanges(COOLDOWN, start);

  private boolean isStable(DelegationKey key, long read, long now) {
    return changes.areStable(Set.of(key), start + read, start + now);
  }

  @Test
  void sweepRetainsInFlightChanges() {
    RecentChanges.KeyState first = changes.beginChange(FILE);
    RecentChanges.KeyState second = changes.beginChange(FILE);
    first.endChange(start + 1);
    changes.sweep(start + 5 * COOLDOWN);
    assertFalse(isStable(FILE, 5 * COOLDOWN, 5 * COOLDOWN));

    second.endChange(start + 6 * COOLDOWN);
    assertFalse(isStable(FILE, 6 * COOLDOWN + 1, 7 * COOLDOWN - 1));
    assertTrue(isStable(FILE, 6 * COOLDOWN + 1, 7 * COOLDOWN));
  }

  @Test
  void staleReadIsRejectedBeforeAndAfterSweep() {
    DelegationKey names = FILE.asSiblings(); // sibling keys have no cooldown
    changes.beginChange(names).endChange(start + COOLDOWN);
    changes.sweep(start + 2 * COOLDOWN - 1);
    assertFalse(isStable(names, COOLDOWN, 2 * COOLDOWN - 1));
    assertTrue(isStable(names, COOLDOWN + 1, 2 * COOLDOWN - 1));

    changes.sweep(start + 3 * COOLDOWN);
    assertFalse(isStable(names, COOLDOWN, 3 * COOLDOWN));
  }

  @Test
  void traversalHasCooldownOnlyAfterSecondChangeOrRecall() {
    DelegationKey created = FILE.asTraversal();
    changes.beginChange(created).endChange(start + 2);
    assertFalse(isStable(created, 2, 3), "the read may precede the change");
    assertTrue(isStable(created, 3, 3));

    changes.beginChange(created).endChange(start + 4);
    assertFalse(isStable(created, 5, 5));
    assertTrue(isStable(created, COOLDOWN / 2, COOLDOWN / 2));

    changes.onRecalled(OTHER.asTraversal(), start + 2);
    assertFalse(isStable(OTHER.asTraversal(), 3, 3));
  }

  @Test
  void overflowRejectsEarlierReadsAndRetainsInFlightChanges() {
    changes.beginChange(FILE);
    for (int i = 0; i < RecentChanges.MAX_INODES; i++) {
      changes.beginChange(new DelegationKey(2, i)).endChange(start + 2);
    }
    changes.sweep(start + 3);

    assertFalse(isStable(new DelegationKey(2, 0), 1, 4));
    assertTrue(isStable(new DelegationKey(2, 0), 4, 4), "the change was evicted");
    assertFalse(isStable(FILE, 4, 4));
  }

  @Test
  void changeFromBeforeResetDoesNotEndLaterChange() {
    RecentChanges.KeyState old = changes.beginChange(FILE);
    changes.reset(start + 2);
    changes.beginChange(FILE);
    old.endChange(start + 3);

    assertTrue(changes.isInFlight(FILE));
    assertFalse(isStable(OTHER, 1, 4));
    assertTrue(isStable(OTHER, 3, 4));
  }
}
