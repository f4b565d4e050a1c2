package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Who is waited for before a lock is refused.
@Timeout(60)
final class ClosingHandlesTest {
  private static final long NODE = 7;

  private final ClosingHandles closing = new ClosingHandles(Duration.ofDays(1));

  @Test
  void aReleaseIsWaitedForThoughMoreDescriptorsAreClosedMeanwhile() throws Exception {
    closing.onClose(1, NODE);
    Thread next = Thread.ofPlatform().daemon().start(() -> closing.await(NODE, 2));
    while (next.isAlive() && next.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertEquals(Thread.State.TIMED_WAITING, next.getState());

    closing.onClose(1, NODE);
    closing.released(1);

    next.join();
  }

  @Test
  void nobodyWaitsForHimselfOrForOtherFiles() {
    closing.onClose(1, NODE);
    assertTrue(closing.hasPending(NODE, 2));
    assertFalse(closing.hasPending(NODE, 1));
    assertFalse(closing.hasPending(NODE + 1, 2));
  }

  @Test
  void aHandleThatStaysOpenIsNotWaitedForForEver() {
    ClosingHandles brief = new ClosingHandles(Duration.ofMillis(1));
    brief.onClose(1, NODE);
    brief.await(NODE, 2);
  }
}
