package io.skerry.metadata.coordination.delegation;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// P2: what ends the right of a client that has opened a file to do so again from memory, and what
/// does not.
class P2DelegationEndTest {
  private static final long HEAP_BYTES = 1 << 20;

  private final Scene fixture = new Scene();
  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way
  private final DelegationTable table = new DelegationTable(() -> now, Runnable::run, HEAP_BYTES);
  private final long session = fixture.done(new OpenSession(ADMIN, 0, true)).ids().getFirst();
  private final Told told = new Told();
  private final DelegationClient client =
      new DelegationClient(Scene.NAMESPACE, session, ADMIN.principal(), told);
  private final InFlightBatch flight;
  private final long lease;

  private static final class Told implements RecallChannel {
    private final List<Long> recalls = new ArrayList<>();

    @Override
    public void recall(long number, List<Long> inodes) {
      recalls.add(number);
    }

    @Override
    public void onLeaseEnded() {}
  }

  P2DelegationEndTest() throws RejectedException {
    fixture.file(ADMIN, "f", 0644);
    table.onLeaderStart(3, Duration.ZERO);
    flight = table.startBatch();
    lease = table.startLease(client).orElseThrow();
    now++;
    ReadSet rows = new ReadSet(fixture.store());
    new OpenForRead(ADMIN, at("f"), 0, 1, 0).execute(rows);
    assertTrue(granted(rows.dependencies()));
  }

  private boolean granted(Set<DelegationKey> subjects) {
    return table.grant(lease, ADMIN.principal(), subjects, now).isPresent();
  }

  private boolean admitted(InFlightBatch with, Command command) {
    return new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), with)
        .tryExecute(new Submission(ADMIN, Optional.empty(), command))
        .isPresent();
  }

  private boolean mayRemove() {
    return admitted(flight, new Unlink(fixture.tick(), ADMIN, at("f")));
  }

  @Test
  void aNamespaceIsErasedOnlyWhenNobodyOpensItsFilesFromMemory() {
    assertTrue(admitted(flight, Scene.adoption(2)), "the namespace stays as it is");
    ImportClusterMap map = Scene.adoption(1);
    Namespace before = fixture.store().get(Namespace.key(Scene.NAMESPACE)).orElseThrow();
    List<Namespace> erased = List.of(before.withKey(new byte[0], before.keyVersion()));
    Command adoption =
        new ImportClusterMap(0, map.group(), map.cluster(), 0, List.of(), List.of(), erased);

    assertFalse(admitted(flight, adoption));
    table.park(flight.takeRecallWait(), () -> {});
    table.acknowledgeRecall(lease, told.recalls.getFirst());
    assertTrue(admitted(flight, adoption));
  }

  @Test
  void aLateRequestForALeaseDoesNotEndThePresentOne() {
    boolean begun = table.startLease(client).isPresent();
    assertFalse(mayRemove());
    assertFalse(begun);
    now += DelegationTable.LEASE.toNanos();
    assertTrue(table.startLease(client).isPresent());
  }

  @Test
  void aBatchOfALeaderThatStopsChangesNothingThatHeHasGranted() {
    table.onLeaderStop();
    assertFalse(mayRemove());
    now += DelegationTable.LEASE.toNanos();
    assertTrue(mayRemove());
  }

  /// The leader after the next would find no sign of the lease, and wait for nothing.
  @Test
  void aSessionOutlastsTheLeaseOfAnEarlierLeader() {
    table.onLeaderStart(4, DelegationTable.LEASE);
    Command end = new EndSession(ADMIN, session, 0);
    assertFalse(admitted(table.startBatch(), end));
    now += DelegationTable.LEASE.toNanos();
    assertTrue(admitted(table.startBatch(), end));
  }

  @Test
  void whoIsNotAskedSinceTheCommandIsNotParkedOwesNoAnswer() {
    assertFalse(mayRemove());
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
  }

  @Test
  void aLeaseThatEndsBeforeTheCommandIsParkedIsNotWaitedFor() {
    assertFalse(mayRemove());
    table.endLease(lease);
    table.park(flight.takeRecallWait(), () -> {});
    assertEquals(0, table.counts().waiting());
  }

  @Test
  void whatIsGrantedTakesASmallPartOfTheHeap() {
    long more =
        LongStream.range(100, 10_000)
            .filter(inode -> granted(Set.of(new DelegationKey(Scene.NAMESPACE, inode))))
            .count();
    assertTrue(more > 100 && more < 1_000, () -> more + " grants");
  }
}
