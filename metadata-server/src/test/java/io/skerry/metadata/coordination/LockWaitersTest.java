package io.skerry.metadata.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.coordination.LockWaiters.File;
import io.skerry.metadata.coordination.LockWaiters.Result;
import io.skerry.metadata.coordination.LockWaiters.Wait;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests wake-up order and deadlock detection of lock waiters against real lock rows.
final class LockWaitersTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(MetadataFixture.ALICE);
  private final Inode file = fixture.createFile(MetadataFixture.ALICE, "/f", 0600);
  private final LockWaiters waiters = new LockWaiters();
  private final List<String> results = new ArrayList<>();

  private LockRequest request(long owner, long first, long last, boolean exclusive) {
    Lock.Owner lockOwner = new Lock.Owner(session, Lock.Kind.RANGE, owner);
    return new LockRequest(lockOwner, new Lock.Range(first, last), exclusive, 0);
  }

  private void acquire(LockRequest request) {
    FileTarget target = MetadataFixture.at("/f");
    fixture.runOk(new AcquireLock(MetadataFixture.ALICE, target, request));
  }

  private void release(LockRequest request) {
    fixture.runOk(
        new ReleaseLocks(
            MetadataFixture.ALICE,
            MetadataFixture.NAMESPACE,
            file.id(),
            request.owner(),
            request.range()));
    waiters.onLocksChanged(
        List.of(new File(MetadataFixture.NAMESPACE, file.id())), fixture.store());
  }

  private Wait await(LockRequest request, long position) {
    long owner = request.owner().number();
    Wait wait =
        waiters.add(
            MetadataFixture.NAMESPACE,
            file.id(),
            request,
            position,
            response -> results.add(owner + " " + response));
    waiters.check(wait, fixture.store());
    return wait;
  }

  @Test
  void uncontendedWaitCompletesImmediately() {
    await(request(1, 0, 9, true), 0);
    assertEquals(List.of("1 FREE"), results);
    assertEquals(0, waiters.count());
  }

  @Test
  void compatibleWaitersWakeInFifoOrder() {
    LockRequest held = request(1, 0, 99, true);
    acquire(held);
    await(request(2, 0, 9, true), 0);
    await(request(3, 5, 9, false), 0);
    await(request(4, 50, 59, true), 0);
    assertEquals(List.of(), results);
    release(held);
    assertEquals(List.of("2 FREE", "4 FREE"), results);
    acquire(request(2, 0, 9, true));
    release(request(2, 0, 9, true));
    assertEquals(List.of("2 FREE", "4 FREE", "3 FREE"), results);
    assertEquals(0, waiters.count());
  }

  @Test
  void retryKeepsQueuePosition() {
    LockRequest held = request(1, 0, 9, true);
    acquire(held);
    Wait first = await(request(2, 0, 9, true), 0);
    await(request(3, 0, 9, true), 0);
    waiters.cancel(first);
    waiters.cancel(first);
    await(request(2, 0, 9, true), first.position());
    release(held);
    assertEquals(List.of("2 HELD", "2 FREE"), results);
  }

  @Test
  void longCycleIsDetectedAsDeadlock() {
    for (int owner = 0; owner < 5; owner++) {
      acquire(request(owner, owner, owner, true));
    }
    for (int owner = 0; owner < 5; owner++) {
      int next = (owner + 1) % 5;
      await(request(owner, next, next, false), 0);
      assertEquals(owner < 4 ? List.of() : List.of("4 DEADLOCK"), results);
    }
  }

  @Test
  void queueWithoutCycleIsNotDeadlock() {
    acquire(request(0, 0, 0, true));
    for (int owner = 1; owner < 5; owner++) {
      await(request(owner, 0, 0, true), 0);
    }
    assertEquals(List.of(), results);
  }

  @Test
  void allWaitsCompleteWhenLeadershipIsLost() {
    acquire(request(1, 0, 9, true));
    await(request(2, 0, 9, true), 0);
    await(request(3, 0, 9, true), 0);
    waiters.onLeaderStop();
    assertEquals(List.of("2 HELD", "3 HELD"), results);
    assertEquals(0, waiters.count());
  }

  @Test
  void fullQueueRejectsWaiters() {
    acquire(request(0, 0, 0, true));
    for (int i = 0; i < LockWaiters.MAX_WAITS; i++) {
      waiters.add(MetadataFixture.NAMESPACE, file.id(), request(1, 0, 0, true), 0, response -> {});
    }
    await(request(2, 0, 0, true), 0);
    assertEquals(List.of("2 " + Result.QUEUE_FULL), results);
    assertEquals(LockWaiters.MAX_WAITS, waiters.count());
  }
}
