package io.skerry.metadata.command.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P6, P9: what a node lacks becomes a debt, and what nobody knows becomes garbage there, but never
/// a chunk that somebody refers to or whose id this incarnation has not given out.
class ReconcileReplicasTest {
  private final Scene fixture = new Scene();

  /// A committed chunk that all members hold.
  private Chunk committed(String path) {
    long session = fixture.session(Scene.ALICE);
    ChunkId id = fixture.chunks(Scene.ALICE, session, 1).get(0);
    int pg =
        fixture.store().all(Allocation.class).stream()
            .filter(row -> row.chunk().equals(id))
            .findFirst()
            .orElseThrow()
            .pg();
    PlacementGroup group = fixture.store().get(PlacementGroup.key(pg)).orElseThrow();
    List<ChunkReceipt> receipts =
        group.nodes().stream()
            .map(node -> new ChunkReceipt(Scene.INCARNATION, pg, group.epoch(), node, id, 100, 7))
            .toList();
    Inode file = fixture.file(Scene.ALICE, path, 0644);
    fixture.done(fixture.commit(Scene.ALICE, session, file, new NewChunk(0, id, 100, receipts)));
    return fixture.store().get(Chunk.key(id)).orElseThrow();
  }

  private List<Long> reconcile(int node, int pg, List<ChunkId> lacking, List<ChunkId> unknown) {
    return fixture
        .done(new ReconcileReplicas(fixture.nowMillis(), node, pg, lacking, unknown))
        .ids();
  }

  @Test
  void whatAMemberLacksBecomesADebtOnce() {
    Chunk chunk = committed("f");
    int member = fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes().get(0);
    List<ChunkId> lacking = List.of(chunk.id(), ChunkId.of(Scene.INCARNATION, 1, 9_999));
    assertEquals(List.of(1L, 0L), reconcile(member, chunk.pg(), lacking, List.of()));
    assertEquals(
        List.of(new MissingReplica(member, chunk.pg(), chunk.id(), true)),
        fixture.store().all(MissingReplica.class));
    assertEquals(List.of(0L, 0L), reconcile(member, chunk.pg(), lacking, List.of()));
    assertEquals(List.of(0L, 0L), reconcile(member, 3 - chunk.pg(), lacking, List.of()));
    assertEquals(List.of(0L, 0L), reconcile(99, chunk.pg(), lacking, List.of()));
  }

  private List<Long> damaged(int node, Chunk chunk) {
    ReplaceCorruptReplicas.Replica copy =
        new ReplaceCorruptReplicas.Replica(chunk.pg(), chunk.id());
    boolean wanted = ReplaceCorruptReplicas.needsMarking(fixture.store(), node, copy);
    List<Long> added = fixture.done(new ReplaceCorruptReplicas(node, List.of(copy))).ids();
    assertEquals(wanted ? 1L : 0L, added.get(0));
    return added;
  }

  /// Whatever nodes say of their copies, the most that comes of it is that they are copied again:
  /// while nobody has a better one, each is kept.
  @Test
  void damagedCopiesAreOwedAndNeverGarbage() {
    Chunk chunk = committed("f");
    List<Integer> members =
        fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes();
    int stranger = members.contains(1) ? 4 : 1;
    assertEquals(List.of(0L), damaged(stranger, chunk));
    NodeTasks tasks = new NodeTasks();
    for (int i = 0; i < members.size(); i++) {
      assertEquals(List.of(1L), damaged(members.get(i), chunk));
      assertEquals(List.of(0L), damaged(members.get(i), chunk), "said again");
      NodeTasks.Fetch order = tasks.fetches(fixture.store(), members.get(i)).get(0);
      assertTrue(order.replace());
      assertEquals(Set.copyOf(members.subList(i + 1, members.size())), Set.copyOf(order.sources()));
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    fixture.done(new Unlink(fixture.tick(), Scene.ALICE, Scene.at("f")));
    fixture.done(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    assertEquals(List.of(), fixture.store().all(MissingReplica.class));
    assertEquals(List.of(0L), damaged(members.get(0), chunk), "nobody needs it any more");
  }

  @Test
  void whatAMemberHoldsOfALiveChunkIsNeverGarbage() {
    Chunk chunk = committed("f");
    for (int node : fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes()) {
      assertEquals(List.of(0L, 0L), reconcile(node, chunk.pg(), List.of(), List.of(chunk.id())));
      assertEquals(
          List.of(0L, 0L), reconcile(node, 3 - chunk.pg(), List.of(), List.of(chunk.id())));
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  @Test
  void aStrangersCopyGoesOnlyIfEnoughMembersHoldTheChunk() {
    Chunk chunk = committed("f");
    List<Integer> members =
        fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes();
    int stranger = members.contains(1) ? 4 : 1;
    List<ChunkId> copy = List.of(chunk.id());
    reconcile(members.get(0), chunk.pg(), copy, List.of());
    assertEquals(List.of(0L, 0L), reconcile(stranger, chunk.pg(), List.of(), copy));
    ChunkReceipt receipt =
        new ChunkReceipt(
            Scene.INCARNATION, chunk.pg(), 1, members.get(0), chunk.id(), 100, chunk.checksum());
    fixture.done(new ConfirmTasks(members.get(0), List.of(), List.of(receipt)));
    Inconsistency unsure = new Inconsistency(chunk.pg(), members.get(1), 5, true, 0, 1);
    fixture.done(new RecordInconsistencies(List.of(unsure), List.of()));
    assertEquals(List.of(0L, 0L), reconcile(stranger, chunk.pg(), List.of(), copy));
    fixture.done(new RecordInconsistencies(List.of(), List.of(unsure.key())));
    assertEquals(List.of(0L, 1L), reconcile(stranger, chunk.pg(), List.of(), copy));
    Garbage row = fixture.store().all(Garbage.class).get(0);
    assertEquals(List.of(stranger), row.nodes());
    assertFalse(row.notBeforeMillis() <= fixture.nowMillis(), "somebody may read it");
  }

  @Test
  void onlyIdsOfThisIncarnationThatWereGivenOutAreNominated() {
    long session = fixture.session(Scene.ALICE);
    ChunkId given = fixture.chunks(Scene.ALICE, session, 1).get(0);
    fixture.done(new EndSession(Scene.ALICE, session, fixture.nowMillis()));
    for (int node : fixture.store().all(Garbage.class).get(0).nodes()) {
      fixture.done(new ConfirmTasks(node, List.of(given), List.of()));
    }
    List<ChunkId> unknown =
        List.of(
            given,
            new ChunkId(given.high(), given.low() + 1),
            new ChunkId(given.high(), 0),
            ChunkId.of(Scene.INCARNATION - 1, 1, given.low()));
    assertEquals(List.of(0L, 1L), reconcile(2, 1, List.of(), unknown));
    assertEquals(
        List.of(new Garbage(given, 1, fixture.nowMillis(), List.of(2))),
        fixture.store().all(Garbage.class));
    assertEquals(List.of(0L, 0L), reconcile(2, 1, List.of(), unknown), "told already");
    assertEquals(List.of(0L, 1L), reconcile(3, 1, List.of(), unknown));
  }

  @Test
  void divergencesAreNotedAndForgotten() {
    Inconsistency row = new Inconsistency(1, 2, 5, true, 0, 1);
    assertEquals(
        List.of(1L), fixture.done(new RecordInconsistencies(List.of(row), List.of())).ids());
    assertEquals(
        List.of(0L), fixture.done(new RecordInconsistencies(List.of(row), List.of())).ids());
    fixture.done(new RecordInconsistencies(List.of(Inconsistency.unverified(1, 2, 6)), List.of()));
    assertEquals(List.of(row), fixture.store().all(Inconsistency.class));
    List<RowKey<Inconsistency>> gone = List.of(row.key());
    assertEquals(List.of(1L), fixture.done(new RecordInconsistencies(List.of(), gone)).ids());
    assertEquals(List.of(0L), fixture.done(new RecordInconsistencies(List.of(), gone)).ids());
  }
}
