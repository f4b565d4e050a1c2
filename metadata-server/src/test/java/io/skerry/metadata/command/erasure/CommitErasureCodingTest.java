package io.skerry.metadata.command.erasure;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests erasure-coded chunks: replicas are deleted only while all shards are available, and shards
/// are deleted with the file.
class CommitErasureCodingTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final int LENGTH = 5 << 20;

  private final MetadataFixture fixture = new MetadataFixture();
  private long worker;
  private Chunk chunk;

  @BeforeEach
  void writeFile() {
    fixture.runOk(fixture.stripe(11, List.of(1, 2, 4)));
    Inode file = fixture.createFile(ALICE, "f", 0640);
    long session = fixture.openSession(ALICE);
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).get(0);
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, id, 0, LENGTH, 3)));
    chunk = row(id).orElseThrow();
    worker = fixture.openSession(WORKER);
  }

  private Optional<Chunk> row(ChunkId id) {
    return fixture.store().get(Chunk.key(id));
  }

  private List<ChunkId> allocateShards() {
    AllocationRequest allocation = new AllocationRequest(worker, 1, 7, List.of(), 0);
    return fixture.runOk(new AllocateStripe(WORKER, NAMESPACE, SCHEME, allocation)).chunks();
  }

  private List<ChunkId> encode() {
    List<ChunkId> shards = allocateShards();
    fixture.runOk(fixture.commitShards(WORKER, worker, chunk, SCHEME, shards));
    return shards;
  }

  private List<Garbage> deletes(int node) {
    NodeTasks tasks = new NodeTasks();
    for (int holder : List.of(1, 2, 4)) {
      assertEquals(
          List.of(),
          tasks.deletes(fixture.store(), node, Long.MAX_VALUE, id -> false),
          "a shard has not been read back");
      for (NodeTasks.Fetch task : tasks.readBacks(fixture.store(), holder, Set.of())) {
        var _ = tasks.readBacks(fixture.store(), holder, Set.of(task.chunk().id()));
      }
    }
    return tasks.deletes(fixture.store(), node, fixture.nowMillis() + 1, id -> false);
  }

  @Test
  void replicasAreDeletedOnlyWhileAllShardsAreAvailable() {
    List<ChunkId> shards = encode();
    assertEquals(shards, row(chunk.id()).orElseThrow().shardSet().orElseThrow().shards());
    assertFalse(row(chunk.id()).orElseThrow().hasReplicas());
    assertEquals(List.of(chunk.id()), deletes(2).stream().map(Garbage::chunk).toList());

    Node four = fixture.store().get(Node.key(4)).orElseThrow();
    change(new Change.Put(four.withState(false, four.address(), four.space())));
    assertEquals(List.of(), deletes(2), "a shard is unavailable");
    change(new Change.Put(four));
    change(new Change.Put(new MissingReplica(4, 13, shards.get(2), true)));
    assertEquals(List.of(), deletes(2), "a shard is corrupt");
  }

  @Test
  void commitToClosedStripeIsRejected() {
    List<ChunkId> shards = allocateShards();
    Command commit = fixture.commitShards(WORKER, worker, chunk, SCHEME, shards);
    fixture.runOk(new ReconcileStripes());

    fixture.assertRejected(ErrorCode.STALE_EPOCH, commit);
  }

  private void change(Change change) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(change));
  }

  @Test
  void missingShardIsRebuiltFromOtherShards() {
    List<ChunkId> shards = encode();
    change(new Change.Put(new MissingReplica(4, 13, shards.get(2), true)));
    NodeTasks.Fetch fetch = new NodeTasks().fetches(fixture.store(), 4).get(0);
    assertEquals(List.of(), fetch.sources());
    assertEquals(
        shards.subList(0, 2),
        fetch.rebuild().orElseThrow().shards().stream().map(it -> it.chunk().id()).toList());
    assertTrue(
        ErasureCodedChunks.isRecoverable(fixture.store(), row(shards.get(2)).orElseThrow(), 4));

    Node one = fixture.store().get(Node.key(1)).orElseThrow();
    change(new Change.Put(one.withState(false, one.address(), one.space())));
    assertEquals(
        Optional.empty(),
        new NodeTasks().fetches(fixture.store(), 4).get(0).rebuild(),
        "too few shards to rebuild");
  }

  @Test
  void shardsAreDeletedWithFile() {
    List<ChunkId> shards = encode();
    PlacementGroup last = fixture.store().get(PlacementGroup.key(13)).orElseThrow();
    change(new Change.Put(last.withMembers(List.of()))); // simulates node loss
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    for (int i = 0; i < 10; i++) {
      fixture.run(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    }
    assertEquals(List.of(), fixture.store().all(Chunk.class));
    List<ChunkId> garbage =
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList();
    assertEquals(List.of(chunk.id(), shards.get(0), shards.get(1)), garbage);
  }

  @Test
  void replicasAreRetainedWhileBackupMayReferenceThem() {
    importBackups(new Backup(3, 5, 1 << 30, "admin", true));
    encode();
    Chunk encoded = row(chunk.id()).orElseThrow();
    assertEquals(chunk.pg(), encoded.pg());
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    assertEquals(0, dropReplicas());

    importBackups(new Backup(4, 6, 1 << 30, "admin", true)); // This backup references the shards.
    assertEquals(1, dropReplicas());
    assertFalse(row(chunk.id()).orElseThrow().hasReplicas());
    assertEquals(List.of(), fixture.store().all(RetainedChunk.class));
  }

  @Test
  void retainedReplicasServeReadsWhileShardsAreMissing() throws Exception {
    importBackups(new Backup(3, 5, 1 << 30, "admin", true));
    List<ChunkId> shards = encode();
    assertFalse(
        open().chunks().getFirst().hasReplicas(),
        "readers must not rely on replicas that can be deleted at any time");
    change(new Change.Put(new MissingReplica(4, 13, shards.get(2), true)));
    change(new Change.Put(new MissingReplica(2, 12, shards.get(1), true)));
    importBackups();
    assertEquals(0, dropReplicas());
    assertEquals(List.of(chunk.pg()), open().chunks().stream().map(Chunk::pg).toList());
  }

  @Test
  void encodingChangesLayoutVersion() throws Exception {
    long before = open().layout();
    encode();
    assertNotEquals(before, open().layout());
  }

  private OpenForRead.Content open() throws RejectedException {
    return new OpenForRead(ALICE, at("f"), 0, 10, 0).execute(fixture.store());
  }

  @Test
  void restoredClusterRetainsOldReplicasUntilFinalized() {
    importBackups(new Backup(3, 5, 1 << 30, "admin", true));
    encode();
    Chunk encoded = row(chunk.id()).orElseThrow();
    change(
        new Change.Put(
            encoded.withShards(encoded.shardSet().orElseThrow(), /* keepReplicas= */ false)));
    ClusterIdentity original = fixture.store().get(ClusterIdentity.singletonKey()).orElseThrow();
    ClusterIdentity restored =
        new ClusterIdentity(
            original.cluster(), original.incarnation() + 1, original.formatLevel(), 1);
    ReconcileReplicas reconcile =
        new ReconcileReplicas(fixture.nowMillis(), 2, chunk.pg(), List.of(), List.of(chunk.id()));
    change(new Change.Put(restored.withOrphanPolicy(ClusterIdentity.OrphanPolicy.RETAIN)));
    assertEquals(List.of(0L, 0L), fixture.runOk(reconcile).ids());
    change(new Change.Put(restored.withOrphanPolicy(ClusterIdentity.OrphanPolicy.DELETE)));
    assertEquals(List.of(0L, 1L), fixture.runOk(reconcile).ids());
  }

  @Test
  void drainRequiresOneRemainingNodePerShard() {
    fixture.runOk(fixture.stripe(21, List.of(1, 2, 3, 4)));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new SetNodeAdminState(1, Node.AdminState.DRAINING));
  }

  private long dropReplicas() {
    return fixture.runOk(new DropReplicas(fixture.nowMillis(), List.of(chunk.id()))).ids().get(0);
  }

  private void importBackups(Backup... backups) {
    long version = fixture.store().get(MapVersion.singletonKey()).orElseThrow().version();
    fixture.runOk(new ImportBackups(1, version, List.of(backups)));
  }

  @Test
  void commitRequiresOneReceiptPerShardInOrder() {
    List<ChunkId> shards = allocateShards();
    CommitErasureCoding valid = fixture.commitShards(WORKER, worker, chunk, SCHEME, shards);
    fixture.assertRejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, with(valid, worker, valid.receipts().subList(0, 2)));
    fixture.assertRejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, with(valid, worker, valid.receipts().reversed()));
    fixture.assertRejected(
        ErrorCode.NOT_ALLOCATED, with(valid, fixture.openSession(WORKER), valid.receipts()));
    fixture.runOk(valid);
    fixture.assertRejected(ErrorCode.STALE, valid);
  }

  private static CommitErasureCoding with(
      CommitErasureCoding command, long session, List<ChunkReceipt> receipts) {
    return new CommitErasureCoding(
        command.caller(),
        session,
        command.chunk(),
        command.scheme(),
        receipts,
        command.digests(),
        command.replicasUntilMillis());
  }
}
