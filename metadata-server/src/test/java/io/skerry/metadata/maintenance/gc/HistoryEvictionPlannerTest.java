package io.skerry.metadata.maintenance.gc;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.gc.AnswerSpaceRequest;
import io.skerry.metadata.command.gc.MarkReclaimingSpace;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.maintenance.gc.HistoryEvictionPlanner.Plan;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// History gives up space only when the storage nodes are short of it, oldest first.
final class HistoryEvictionPlannerTest {
  private static final long CAPACITY = 1L << 30;
  private static final long CHUNK_BYTES = 16 << 20;

  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);
  private final VersionFixture files = new VersionFixture(fixture);

  /// Sets the space beyond the one chunk that a node needs to accept writes.
  private void setFreeBytes(long free) {
    fixture.runOk(state -> {
      state
          .scanAll(Node.all())
          .forEach(it ->
              state.put(
                  it.withState(true, it.address(), new Node.Space(CAPACITY, CHUNK_BYTES + free))));
      return Outcome.done();
    });
  }

  private HistoryEvictionPlanner planner() {
    return new HistoryEvictionPlanner(
        fixture.store(), fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow());
  }

  private Plan forOld() {
    return planner().forSpace(Long.MAX_VALUE, Set.of());
  }

  @Test
  void recentHistoryGivesWayOnlyToItsOwner() {
    trash.setRetention(60);
    files.save("deleted", 200);
    long entry = trash.remove(ALICE, "deleted");
    setFreeBytes(-1);
    assertEquals(Plan.NONE, planner().forSpace(0, Set.of(BOB.uid())));
    assertEquals(new Plan(List.of(entry), List.of(1L)), planner().forSpace(0, Set.of(ALICE.uid())));
  }

  @Test
  void aWriterWhoHasNoHistoryLeftFails() {
    var allocation = new AllocationRequest(fixture.openSession(ALICE), 1, 0, List.of(), 0);
    var allocate = new AllocateChunks(ALICE, NAMESPACE, allocation, List.of());
    files.save("f", 100, 100);
    setFreeBytes(-1);
    fixture.runOk(new AnswerSpaceRequest(ALICE.uid(), /* exhausted= */ true));
    fixture.assertRejected(ErrorCode.NO_SPACE, allocate);
    fixture.runOk(new AnswerSpaceRequest(ALICE.uid(), /* exhausted= */ false));
    fixture.assertRejected(ErrorCode.RECLAIMING_SPACE, allocate);
  }

  @Test
  void selectsTheOldestHistoryOnlyIfItExceedsTheLittleSpaceLeft() {
    trash.setRetention(60);
    files.save("deleted", 200);
    long entry = trash.remove(ALICE, "deleted");
    files.save("f", 200, 200, 200, 200);

    setFreeBytes(CAPACITY / 2);
    assertFalse(planner().mayBeShort());
    setFreeBytes(900); // below a tenth, but more than history occupies
    assertEquals(Plan.NONE, forOld());
    setFreeBytes(700);
    assertTrue(planner().mayBeShort());
    assertEquals(new Plan(List.of(entry), List.of(1L, 2L)), forOld());
    setFreeBytes(-1);
    assertEquals(new Plan(List.of(entry), List.of(1L, 2L, 3L, 4L)), forOld());
  }

  @Test
  void writersWaitOnlyWhileHistoryOrDeletionsCanMakeSpace() {
    var allocation = new AllocationRequest(fixture.openSession(ALICE), 1, 0, List.of(), 0);
    var allocate = new AllocateChunks(ALICE, NAMESPACE, allocation, List.of());
    files.save("f", 100, 100);
    setFreeBytes(-1);
    fixture.assertRejected(ErrorCode.RECLAIMING_SPACE, allocate);
    files.delete("f", /* permanently= */ true);
    fixture.assertRejected(ErrorCode.RECLAIMING_SPACE, allocate);
    fixture.runOk(new PurgeStep(fixture.tick(), 1_000, PurgeStep.Start.BEGINNING));
    fixture.assertRejected(ErrorCode.RECLAIMING_SPACE, allocate);
    for (Garbage garbage : fixture.store().all(Garbage.class)) {
      var replicas = List.of(new Replica(garbage.pg(), garbage.chunk()));
      garbage.nodes().forEach(node -> fixture.runOk(new ConfirmTasks(node, replicas, List.of())));
    }
    fixture.assertRejected(ErrorCode.NO_SPACE, allocate);
    fixture.runOk(new MarkReclaimingSpace(true));
    fixture.assertRejected(ErrorCode.RECLAIMING_SPACE, allocate);
  }

  @Test
  void theCountAppliesToEachUser() {
    trash.setRetention(60);
    for (var user : List.of(ALICE, BOB, BOB, BOB, BOB)) {
      fixture.createFile(user, "f", 0644);
      trash.remove(user, "f");
    }
    assertEquals(List.of(2L, 3L), planner().forCount(2).trash());
  }
}
