package io.skerry.client.internal.session;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests idle periods and request numbering of a session with a 20-second lease.
final class SessionTest {
  private static final int IDLE_MILLIS = 200_000;

  private long now;
  private final Session session =
      new Session(
          "demo", OpenSessionReply.newBuilder().setLeaseMillis(20_000).build(), 0, () -> now);

  private void advance(int seconds) {
    now += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void idlePeriodExpires() {
    assertFalse(session.isIdle(now));
    advance(20);
    session.recordRenewal(now, IDLE_MILLIS);
    advance(199);
    assertTrue(session.canSkipRenewal());
    advance(2);
    assertFalse(session.canSkipRenewal());
    assertTrue(session.isLeaseSafe());
    advance(10);
    session.complete(session.begin());
    assertFalse(session.isLeaseSafe());
  }

  @Test
  void mutationWhileIdleRestoresNormalLease() {
    advance(20);
    session.recordRenewal(now, IDLE_MILLIS);
    advance(50);
    session.complete(session.begin());
    assertFalse(session.canSkipRenewal());
    assertTrue(session.isLeaseSafe());
    advance(10);
    assertFalse(session.isLeaseSafe());
  }

  @Test
  void idleGrantRacingWithMutationIsIgnored() {
    advance(20);
    long sent = now;
    RequestId request = session.begin();
    session.recordRenewal(sent, IDLE_MILLIS);
    assertFalse(session.canSkipRenewal());
    session.complete(request);
    session.recordRenewal(sent, IDLE_MILLIS);
    assertFalse(session.canSkipRenewal());
  }

  @Test
  void acknowledgedBelowTracksOldestPendingRequest() {
    SplittableRandom random = new SplittableRandom(1);
    List<RequestId> pending = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      RequestId next = session.begin();
      pending.add(next);
      assertEquals(pending.get(0).getNumber(), next.getAcknowledgedBelow());
      while (!pending.isEmpty() && (pending.size() > 20 || random.nextInt(3) == 0)) {
        session.complete(pending.remove(random.nextInt(pending.size())));
      }
    }
  }

  @Test
  void beginBlocksWhileRequestWindowIsFull() throws Exception {
    RequestId slow = session.begin();
    for (int i = 1; i < 1_024; i++) {
      session.complete(session.begin());
    }
    FutureTask<RequestId> next = new FutureTask<>(session::begin);
    Thread thread = new Thread(next);
    thread.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> next.isDone() || thread.getState() == Thread.State.WAITING);
    session.complete(slow);
    assertEquals(1_025, next.get().getAcknowledgedBelow());
  }
}
