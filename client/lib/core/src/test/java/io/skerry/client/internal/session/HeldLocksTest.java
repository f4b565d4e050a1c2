package io.skerry.client.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.LockSpec;
import io.skerry.client.internal.rpc.CallFailedException;
import java.util.BitSet;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests client-side tracking of held locks.
final class HeldLocksTest {
  private static final HeldLocks.FileId FILE = new HeldLocks.FileId("demo", 7);
  private static final LockSpec FIRST = LockSpec.exclusive(0, 10).withOwner(5);
  private static final LockSpec SECOND = LockSpec.exclusive(20, 10).withOwner(5);
  private static final HeldLocks.Owner OWNER = HeldLocks.Owner.of(FIRST);

  private final HeldLocks held = new HeldLocks();

  private void acquireBoth(boolean first, boolean second) throws CallFailedException {
    try (HeldLocks.Pin pin = held.pin(FILE, /* exclusively= */ false)) {
      held.beginAcquire(pin, OWNER);
      held.beginAcquire(pin, OWNER);
      held.endAcquire(pin, SECOND, second);
      held.endAcquire(pin, FIRST, first);
    }
  }

  private void release(LockSpec spec) throws CallFailedException {
    try (HeldLocks.Pin pin = held.pin(FILE, /* exclusively= */ true)) {
      held.recordRelease(pin, spec, /* all= */ false);
    }
  }

  @Test
  void failedAcquireKeepsConcurrentGrant() throws CallFailedException {
    acquireBoth(/* first= */ false, /* second= */ false);
    assertFalse(held.mayHold(FILE, OWNER));
    acquireBoth(/* first= */ false, /* second= */ true);
    assertTrue(held.mayHold(FILE, OWNER));
  }

  @Test
  void fileIsFencedUntilAllLostRangesAreReleased() throws CallFailedException {
    acquireBoth(/* first= */ true, /* second= */ true);
    try (HeldLocks.Pin pin = held.pin(FILE, /* exclusively= */ false)) {
      pin.markLost();
    }
    release(FIRST);
    assertThrows(CallFailedException.class, () -> held.pinIfLocked("demo", 7));
    release(SECOND);
    assertEquals(Optional.empty(), held.pinIfLocked("demo", 7));
  }

  @Test
  void lockedRangesMatchBitSetModel() {
    Random random = new Random(3);
    LockedRanges ranges = new LockedRanges();
    BitSet model = new BitSet();
    for (int step = 0; step < 20_000; step++) {
      int first = random.nextInt(8);
      int last = first + random.nextInt(4);
      boolean adds = random.nextInt(5) == 0;
      model.set(first, last + 1, adds);
      if (adds) {
        ranges.add(first, last);
      } else {
        ranges.remove(first, last);
      }
      assertEquals(model.isEmpty(), ranges.isEmpty(), "step " + step);
    }
  }
}
