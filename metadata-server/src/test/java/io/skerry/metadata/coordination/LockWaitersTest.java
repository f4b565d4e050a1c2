package io.skerry.metadata.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.coordination.LockWaiters.File;
import io.skerry.metadata.coordination.LockWaiters.Result;
import io.skerry.metadata.coordination.LockWaiters.Wait;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Who waits for locks over the real rows: in which order they are told, and who would wait for
/// ever.
final class LockWaitersTest {
  private final Scene fixture = new Scene();
  private final long session = fixture.session(Scene.ALICE);
  private final Inode file = fixture.file(Scene.ALICE, "/f", 0600);
  private final LockWaiters waits = new LockWaiters();
  private final List<String> told = new ArrayList<>();

  private LockRequest wish(long owner, long first, long last, boolean exclusive) {
    Lock.Owner who = new Lock.Owner(session, Lock.Kind.RANGE, owner);
    return new LockRequest(who, new Lock.Range(first, last), exclusive, 0);
  }

  private void take(LockRequest wish) {
    FileTarget target = Scene.at("/f");
    fixture.done(new AcquireLock(Scene.ALICE, target, wish));
  }

  private void release(LockRequest wish) {
    fixture.done(
        new ReleaseLocks(Scene.ALICE, Scene.NAMESPACE, file.id(), wish.owner(), wish.range()));
    waits.onLocksChanged(List.of(new File(Scene.NAMESPACE, file.id())), fixture.store());
  }

  private Wait await(LockRequest wish, long place) {
    long owner = wish.owner().number();
    Wait wait =
        waits.add(
            Scene.NAMESPACE, file.id(), wish, place, response -> told.add(owner + " " + response));
    waits.check(wait, fixture.store());
    return wait;
  }

  @Test
  void whoNeedsNotWaitIsToldAtOnce() {
    await(wish(1, 0, 9, true), 0);
    assertEquals(List.of("1 FREE"), told);
    assertEquals(0, waits.count());
  }

  @Test
  void firstComeIsFirstServedAndOnlyThoseThatFitTogether() {
    LockRequest held = wish(1, 0, 99, true);
    take(held);
    await(wish(2, 0, 9, true), 0);
    await(wish(3, 5, 9, false), 0);
    await(wish(4, 50, 59, true), 0);
    assertEquals(List.of(), told);
    release(held);
    assertEquals(List.of("2 FREE", "4 FREE"), told);
    take(wish(2, 0, 9, true));
    release(wish(2, 0, 9, true));
    assertEquals(List.of("2 FREE", "4 FREE", "3 FREE"), told);
    assertEquals(0, waits.count());
  }

  @Test
  void whoComesBackHasItsPlace() {
    LockRequest held = wish(1, 0, 9, true);
    take(held);
    Wait first = await(wish(2, 0, 9, true), 0);
    await(wish(3, 0, 9, true), 0);
    waits.cancel(first);
    waits.cancel(first);
    await(wish(2, 0, 9, true), first.position());
    release(held);
    assertEquals(List.of("2 HELD", "2 FREE"), told);
  }

  @Test
  void whoClosesACircleIsToldHoweverLongItIs() {
    for (int owner = 0; owner < 5; owner++) {
      take(wish(owner, owner, owner, true));
    }
    for (int owner = 0; owner < 5; owner++) {
      int next = (owner + 1) % 5;
      await(wish(owner, next, next, false), 0);
      assertEquals(owner < 4 ? List.of() : List.of("4 DEADLOCK"), told);
    }
  }

  @Test
  void aQueueWithoutACircleIsNone() {
    take(wish(0, 0, 0, true));
    for (int owner = 1; owner < 5; owner++) {
      await(wish(owner, 0, 0, true), 0);
    }
    assertEquals(List.of(), told);
  }

  @Test
  void everybodyIsToldWhenTheLeaderLeadsNoLonger() {
    take(wish(1, 0, 9, true));
    await(wish(2, 0, 9, true), 0);
    await(wish(3, 0, 9, true), 0);
    waits.onLeaderStop();
    assertEquals(List.of("2 HELD", "3 HELD"), told);
    assertEquals(0, waits.count());
  }

  @Test
  void tooManyAreSentAway() {
    take(wish(0, 0, 0, true));
    for (int i = 0; i < LockWaiters.MAX_WAITS; i++) {
      waits.add(Scene.NAMESPACE, file.id(), wish(1, 0, 0, true), 0, response -> {});
    }
    await(wish(2, 0, 0, true), 0);
    assertEquals(List.of("2 " + Result.QUEUE_FULL), told);
    assertEquals(LockWaiters.MAX_WAITS, waits.count());
  }
}
