package io.skerry.metadata.command.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.SuspectReplicas;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P6, P9: a chunk that a node lacks is recorded as a missing replica, and an unknown chunk becomes
/// garbage on that node. Required replicas, and chunks whose ID this incarnation did not issue, are
/// never deleted.
class ReconcileReplicasTest {
  private static final CiphertextDigest WRITTEN = new CiphertextDigest(1, 2, 3, 4);

  private final MetadataFixture fixture = new MetadataFixture();

  /// Commits a chunk with a replica on every member of its placement group.
  private Chunk commitChunk(String path) {
    return commitChunk(path, WRITTEN);
  }

  /// @param forwarded the digest in the first member's receipt
  private Chunk commitChunk(String path, CiphertextDigest forwarded) {
    long session = fixture.openSession(MetadataFixture.ALICE);
    ChunkId id = fixture.allocateChunks(MetadataFixture.ALICE, session, 1).get(0);
    int pg =
        fixture.store().all(Allocation.class).stream()
            .filter(row -> row.chunk().equals(id))
            .findFirst()
            .orElseThrow()
            .pg();
    PlacementGroup group = fixture.store().get(PlacementGroup.key(pg)).orElseThrow();
    List<ChunkReceipt> receipts =
        group.nodes().stream()
            .map(node ->
                new ChunkReceipt(
                    MetadataFixture.INCARNATION,
                    pg,
                    group.epoch(),
                    node,
                    id,
                    100,
                    7,
                    node.equals(group.nodes().getFirst()) ? forwarded : CiphertextDigest.NONE))
            .toList();
    Inode file = fixture.createFile(MetadataFixture.ALICE, path, 0644);
    fixture.runOk(
        fixture.commit(
            MetadataFixture.ALICE,
            session,
            file,
            new NewChunk(0, id, 100, receipts).withSaltAndDigest(new ChunkSalt(1, 1), WRITTEN)));
    return fixture.store().get(Chunk.key(id)).orElseThrow();
  }

  private List<Long> reconcile(int node, int pg, List<ChunkId> missing, List<ChunkId> unknown) {
    return fixture
        .runOk(new ReconcileReplicas(fixture.nowMillis(), node, pg, missing, unknown))
        .ids();
  }

  @Test
  void missingReplicaIsRecordedOnce() {
    Chunk chunk = commitChunk("f");
    int member = fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes().get(0);
    List<ChunkId> missing = List.of(chunk.id(), ChunkId.of(MetadataFixture.INCARNATION, 1, 9_999));
    assertEquals(List.of(1L, 0L), reconcile(member, chunk.pg(), missing, List.of()));
    assertEquals(
        List.of(new MissingReplica(member, chunk.pg(), chunk.id(), true)),
        fixture.store().all(MissingReplica.class));
    assertEquals(List.of(0L, 0L), reconcile(member, chunk.pg(), missing, List.of()));
    assertEquals(List.of(0L, 0L), reconcile(member, 3 - chunk.pg(), missing, List.of()));
    assertEquals(List.of(0L, 0L), reconcile(99, chunk.pg(), missing, List.of()));
  }

  private List<Long> reportCorrupt(int node, Chunk chunk) {
    ReplaceCorruptReplicas.Replica replica =
        new ReplaceCorruptReplicas.Replica(chunk.pg(), chunk.id());
    boolean needsMarking = ReplaceCorruptReplicas.needsMarking(fixture.store(), node, replica);
    List<Long> added = fixture.runOk(new ReplaceCorruptReplicas(node, List.of(replica))).ids();
    assertEquals(needsMarking ? 1L : 0L, added.get(0));
    return added;
  }

  /// A corruption report causes at most a refetch. The replica is kept until a good one is
  /// available.
  @Test
  void corruptReplicasAreRefetchedAndNeverDeleted() {
    Chunk chunk = commitChunk("f");
    List<Integer> members =
        fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes();
    int nonMember = members.contains(1) ? 4 : 1;
    assertEquals(List.of(0L), reportCorrupt(nonMember, chunk));
    NodeTasks tasks = new NodeTasks();
    for (int i = 0; i < members.size(); i++) {
      assertEquals(List.of(1L), reportCorrupt(members.get(i), chunk));
      assertEquals(List.of(0L), reportCorrupt(members.get(i), chunk), "duplicate report");
      NodeTasks.Fetch task = tasks.fetches(fixture.store(), members.get(i)).get(0);
      assertTrue(task.replace());
      assertEquals(
          Set.copyOf(members.subList(i + 1, members.size())),
          Set.copyOf(task.sources().subList(0, members.size() - i - 1)),
          "good replicas come first");
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    fixture.runOk(new Unlink(fixture.tick(), MetadataFixture.ALICE, MetadataFixture.at("f")));
    fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    assertEquals(List.of(), fixture.store().all(MissingReplica.class));
    assertEquals(List.of(0L), reportCorrupt(members.get(0), chunk), "the chunk was deleted");
  }

  @Test
  void forwardedReplicaWithOtherDigestIsRecordedAsMissing() {
    commitChunk("f", new CiphertextDigest(4, 3, 2, 1));
    assertEquals(1, fixture.store().all(MissingReplica.class).size());
  }

  private long reject(int reporter, int source, Chunk chunk) {
    var rejected = new RejectSources.Source(source, chunk.pg(), chunk.id());
    return fixture.runOk(new RejectSources(reporter, List.of(rejected))).ids().getFirst();
  }

  private void confirm(int node, Chunk chunk) {
    var receipt =
        new ChunkReceipt(
            MetadataFixture.INCARNATION, chunk.pg(), 1, node, chunk.id(), 100, chunk.checksum());
    fixture.runOk(new ConfirmTasks(node, List.of(), List.of(receipt)));
  }

  @Test
  void rejectedSourceBlocksDeletionsUntilItIsVerified() {
    Chunk chunk = commitChunk("f");
    PlacementGroup group = fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow();
    int reporter = group.nodes().get(0);
    int source = group.nodes().get(1);
    assertEquals(0, reject(reporter, source, chunk), "the reporter is not fetching the chunk");
    reportCorrupt(reporter, chunk);
    assertEquals(0, reject(reporter, 99, chunk), "not a member");
    assertEquals(1, reject(reporter, source, chunk));

    confirm(reporter, chunk);
    assertFalse(SweepStep.hasEnoughReplicas(fixture.store(), group, chunk.id()));
    confirm(source, chunk);
    assertTrue(SweepStep.hasEnoughReplicas(fixture.store(), group, chunk.id()));
  }

  @Test
  void disputedReplicaRemainsSourceAndIsVerifiedOnlyOnce() {
    Chunk chunk = commitChunk("f");
    PlacementGroup group = fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow();
    List<Integer> members = group.nodes();
    int source = members.get(1);
    reportCorrupt(members.get(0), chunk);
    reportCorrupt(members.get(2), chunk);
    reject(members.get(0), source, chunk);
    assertTrue(
        new NodeTasks()
            .fetches(fixture.store(), members.get(2))
            .getFirst()
            .sources()
            .contains(source));

    confirm(source, chunk);
    assertEquals(0, reject(members.get(0), source, chunk));
    assertEquals(List.of(), new NodeTasks().fetches(fixture.store(), source));
    assertEquals(Set.copyOf(members), SuspectReplicas.of(fixture.store(), group, chunk.id()));
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  @Test
  void memberReplicaOfLiveChunkIsNeverGarbage() {
    Chunk chunk = commitChunk("f");
    for (int node : fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes()) {
      assertEquals(List.of(0L, 0L), reconcile(node, chunk.pg(), List.of(), List.of(chunk.id())));
      assertEquals(
          List.of(0L, 0L), reconcile(node, 3 - chunk.pg(), List.of(), List.of(chunk.id())));
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  @Test
  void nonMemberReplicaIsDeletedOnlyIfEnoughMembersHaveChunk() {
    Chunk chunk = commitChunk("f");
    List<Integer> members =
        fixture.store().get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes();
    int nonMember = members.contains(1) ? 4 : 1;
    List<ChunkId> replica = List.of(chunk.id());
    reconcile(members.get(0), chunk.pg(), replica, List.of());
    assertEquals(List.of(0L, 0L), reconcile(nonMember, chunk.pg(), List.of(), replica));
    ChunkReceipt receipt =
        new ChunkReceipt(
            MetadataFixture.INCARNATION,
            chunk.pg(),
            1,
            members.get(0),
            chunk.id(),
            100,
            chunk.checksum());
    fixture.runOk(new ConfirmTasks(members.get(0), List.of(), List.of(receipt)));
    Inconsistency inconsistency = new Inconsistency(chunk.pg(), members.get(1), 5, true, 0, 1);
    fixture.runOk(new RecordInconsistencies(List.of(inconsistency), List.of()));
    assertEquals(List.of(0L, 0L), reconcile(nonMember, chunk.pg(), List.of(), replica));
    fixture.runOk(new RecordInconsistencies(List.of(), List.of(inconsistency.key())));
    assertEquals(List.of(0L, 1L), reconcile(nonMember, chunk.pg(), List.of(), replica));
    Garbage row = fixture.store().all(Garbage.class).get(0);
    assertEquals(List.of(nonMember), row.nodes());
    assertFalse(row.notBeforeMillis() <= fixture.nowMillis(), "readers need a grace period");
  }

  @Test
  void onlyIdsIssuedByThisIncarnationBecomeGarbage() {
    long session = fixture.openSession(MetadataFixture.ALICE);
    ChunkId issued = fixture.allocateChunks(MetadataFixture.ALICE, session, 1).get(0);
    fixture.runOk(new EndSession(MetadataFixture.ALICE, session, fixture.nowMillis()));
    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    for (int node : garbage.nodes()) {
      fixture.runOk(new ConfirmTasks(node, List.of(new Replica(garbage.pg(), issued)), List.of()));
    }
    List<ChunkId> unknown =
        List.of(
            issued,
            new ChunkId(issued.high(), issued.low() + 1),
            new ChunkId(issued.high(), 0),
            ChunkId.of(MetadataFixture.INCARNATION - 1, 1, issued.low()));
    assertEquals(List.of(0L, 1L), reconcile(2, 1, List.of(), unknown));
    assertEquals(
        List.of(new Garbage(issued, 1, fixture.nowMillis(), List.of(2))),
        fixture.store().all(Garbage.class));
    assertEquals(
        List.of(0L, 0L), reconcile(2, 1, List.of(), unknown), "already scheduled for deletion");
    assertEquals(List.of(0L, 1L), reconcile(3, 1, List.of(), unknown));
  }

  @Test
  void inconsistenciesAreRecordedAndCleared() {
    Inconsistency row = new Inconsistency(1, 2, 5, true, 0, 1);
    assertEquals(
        List.of(1L), fixture.runOk(new RecordInconsistencies(List.of(row), List.of())).ids());
    assertEquals(
        List.of(0L), fixture.runOk(new RecordInconsistencies(List.of(row), List.of())).ids());
    fixture.runOk(new RecordInconsistencies(List.of(Inconsistency.unverified(1, 2, 6)), List.of()));
    assertEquals(List.of(row), fixture.store().all(Inconsistency.class));
    List<RowKey<Inconsistency>> resolved = List.of(row.key());
    assertEquals(List.of(1L), fixture.runOk(new RecordInconsistencies(List.of(), resolved)).ids());
    assertEquals(List.of(0L), fixture.runOk(new RecordInconsistencies(List.of(), resolved)).ids());
  }
}
