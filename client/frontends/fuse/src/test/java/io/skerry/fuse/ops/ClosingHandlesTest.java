package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests which pending handle releases are awaited before a lock request is denied.
@Timeout(60)
final class ClosingHandlesTest {
  private static final long NODE = 7;

  private final ClosingHandles closing = new ClosingHandles(Duration.ofDays(1));

  @Test
  void releaseWakesWaiterAfterRepeatedClose() throws Exception {
    closing.onClose(1, NODE);
    Thread waiter = Thread.ofPlatform().daemon().start(() -> closing.await(NODE, 2));
    while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertEquals(Thread.State.TIMED_WAITING, waiter.getState());

    closing.onClose(1, NODE);
    closing.released(1);

    waiter.join();
  }

  @Test
  void ignoresOwnHandleAndOtherFiles() {
    closing.onClose(1, NODE);
    assertTrue(closing.hasPending(NODE, 2));
    assertFalse(closing.hasPending(NODE, 1));
    assertFalse(closing.hasPending(NODE + 1, 2));
  }

  @Test
  void waitTimesOutIfHandleStaysOpen() {
    ClosingHandles shortTimeout = new ClosingHandles(Duration.ofMillis(1));
    shortTimeout.onClose(1, NODE);
    shortTimeout.await(NODE, 2);
  }
}
