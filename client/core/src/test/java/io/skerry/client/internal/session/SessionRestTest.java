package io.skerry.client.internal.session;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// When a client may be silent, and what it relies on meanwhile. The lease lasts 20 s.
final class SessionRestTest {
  private static final int REST_MILLIS = 200_000;

  private long now;
  private final Session session =
      new Session(
          "demo", OpenSessionReply.newBuilder().setLeaseMillis(20_000).build(), 0, () -> now);

  private void pass(int seconds) {
    now += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void aRestEndsByItself() {
    assertFalse(session.isIdle(now));
    pass(20);
    session.recordRenewal(now, REST_MILLIS);
    pass(199);
    assertTrue(session.canSkipRenewal());
    pass(2);
    assertFalse(session.canSkipRenewal());
    assertTrue(session.isLeaseSafe());
    pass(10);
    session.complete(session.begin());
    assertFalse(session.isLeaseSafe());
  }

  @Test
  void aLockThatIsTakenInARestHasTheUsualLease() {
    pass(20);
    session.recordRenewal(now, REST_MILLIS);
    pass(50);
    session.complete(session.begin());
    assertFalse(session.canSkipRenewal());
    assertTrue(session.isLeaseSafe());
    pass(10);
    assertFalse(session.isLeaseSafe());
  }

  @Test
  void aRestThatAChangeHasOvertakenIsVoid() {
    pass(20);
    long sent = now;
    RequestId request = session.begin();
    session.recordRenewal(sent, REST_MILLIS);
    assertFalse(session.canSkipRenewal());
    session.complete(request);
    session.recordRenewal(sent, REST_MILLIS);
    assertFalse(session.canSkipRenewal());
  }

  @Test
  void theServerIsToldTheOldestNumberWithoutAnAnswerInWhateverOrderTheyCome() {
    SplittableRandom random = new SplittableRandom(1);
    List<RequestId> open = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      RequestId next = session.begin();
      open.add(next);
      assertEquals(open.get(0).getNumber(), next.getAcknowledgedBelow());
      while (!open.isEmpty() && (open.size() > 20 || random.nextInt(3) == 0)) {
        session.complete(open.remove(random.nextInt(open.size())));
      }
    }
  }

  @Test
  void nobodyGetsANumberThatTheServerWouldRefuseForEver() throws Exception {
    RequestId slow = session.begin();
    for (int i = 1; i < 1_024; i++) {
      session.complete(session.begin());
    }
    FutureTask<RequestId> next = new FutureTask<>(session::begin);
    Thread thread = new Thread(next);
    thread.start();
    await().until(() -> next.isDone() || thread.getState() == Thread.State.WAITING);
    session.complete(slow);
    assertEquals(1_025, next.get().getAcknowledgedBelow());
  }
}
