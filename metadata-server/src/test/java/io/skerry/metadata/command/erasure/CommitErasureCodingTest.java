package io.skerry.metadata.command.erasure;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RetainedChunk;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Chunks that lie in fragments: copies go only when every fragment is there, and everything goes
/// with the file.
class CommitErasureCodingTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final ErasureScheme CODING = new ErasureScheme(2, 1);
  private static final int LENGTH = 5 << 20;

  private final Scene fixture = new Scene();
  private long worker;
  private Chunk chunk;

  @BeforeEach
  void writeFile() {
    fixture.done(fixture.stripe(11, List.of(1, 2, 4)));
    Inode file = fixture.file(ALICE, "f", 0640);
    long session = fixture.session(ALICE);
    ChunkId id = fixture.chunks(ALICE, session, 1).get(0);
    fixture.done(fixture.commit(ALICE, session, file, fixture.written(session, id, 0, LENGTH, 3)));
    chunk = row(id).orElseThrow();
    worker = fixture.session(WORKER);
  }

  private Optional<Chunk> row(ChunkId id) {
    return fixture.store().get(Chunk.key(id));
  }

  private List<ChunkId> places() {
    AllocationRequest demand = new AllocationRequest(worker, 1, 7, List.of(), 0);
    return fixture.done(new AllocateStripe(WORKER, NAMESPACE, CODING, demand)).chunks();
  }

  private List<ChunkId> code() {
    List<ChunkId> shards = places();
    fixture.done(fixture.coded(WORKER, worker, chunk, CODING, shards));
    return shards;
  }

  private List<Garbage> deletes(int node) {
    return new NodeTasks().deletes(fixture.store(), node, fixture.nowMillis() + 1, id -> false);
  }

  @Test
  void copiesGoOnceEveryFragmentIsOnANodeThatIsUp() {
    List<ChunkId> shards = code();
    assertEquals(shards, row(chunk.id()).orElseThrow().shardSet().orElseThrow().shards());
    assertTrue(row(chunk.id()).orElseThrow().hasNoReplicas());
    assertEquals(List.of(chunk.id()), deletes(2).stream().map(Garbage::chunk).toList());

    Node four = fixture.store().get(Node.key(4)).orElseThrow();
    change(new Change.Put(four.withState(false, four.address(), four.space())));
    assertEquals(List.of(), deletes(2), "a fragment is not to be had");
    change(new Change.Put(four));
    change(new Change.Put(new MissingReplica(4, 13, shards.get(2), true)));
    assertEquals(List.of(), deletes(2), "a fragment is damaged");
  }

  @Test
  void aStripeThatWasClosedMeanwhileTakesNoFragments() {
    List<ChunkId> shards = places();
    Command commit = fixture.coded(WORKER, worker, chunk, CODING, shards);
    fixture.done(new ReconcileStripes());

    fixture.rejected(ErrorCode.STALE_EPOCH, commit);
  }

  private void change(Change change) {
    fixture.store().commit(fixture.store().appliedIndex() + 1, List.of(change));
  }

  @Test
  void aFragmentIsMadeOfOthersWhenItsNodeIsGone() {
    List<ChunkId> shards = code();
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
        Optional.empty(), new NodeTasks().fetches(fixture.store(), 4).get(0).rebuild(), "too few");
  }

  @Test
  void fragmentsGoWithTheFile() {
    List<ChunkId> shards = code();
    PlacementGroup last = fixture.store().get(PlacementGroup.key(13)).orElseThrow();
    change(new Change.Put(last.withMembers(List.of()))); // its node was lost
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    for (int i = 0; i < 10; i++) {
      fixture.run(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    }
    assertEquals(List.of(), fixture.store().all(Chunk.class));
    List<ChunkId> garbage =
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList();
    assertEquals(List.of(chunk.id(), shards.get(0), shards.get(1)), garbage);
  }

  @Test
  void copiesStayAsLongAsABackupMayKnowThem() {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    code();
    Chunk both = row(chunk.id()).orElseThrow();
    assertEquals(chunk.pg(), both.pg());
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    assertEquals(0, dropped());

    backups(new Backup(4, 6, 1 << 30, "admin", true)); // this one knows the fragments
    assertEquals(1, dropped());
    assertTrue(row(chunk.id()).orElseThrow().hasNoReplicas());
    assertEquals(List.of(), fixture.store().all(RetainedChunk.class));
  }

  @Test
  void copiesThatWereKeptStayAndAreReadWhileFragmentsAreMissing() throws Exception {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    List<ChunkId> shards = code();
    assertTrue(opened().chunks().getFirst().hasNoReplicas(), "the copies may go unannounced");
    change(new Change.Put(new MissingReplica(4, 13, shards.get(2), true)));
    change(new Change.Put(new MissingReplica(2, 12, shards.get(1), true)));
    backups();
    assertEquals(0, dropped());
    assertEquals(List.of(chunk.pg()), opened().chunks().stream().map(Chunk::pg).toList());
  }

  @Test
  void whoHasTheFileOpenLearnsThatItLiesElsewhere() throws Exception {
    long before = opened().layout();
    code();
    assertNotEquals(before, opened().layout());
  }

  private OpenForRead.Content opened() throws RejectedException {
    return new OpenForRead(ALICE, at("f"), 0, 10, 0).execute(fixture.store());
  }

  @Test
  void aRestoredClusterLeavesTheCopiesThatAnEarlierBackupKnows() {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    code();
    Chunk both = row(chunk.id()).orElseThrow();
    change(new Change.Put(both.withShards(both.shardSet().orElseThrow(), /* copies= */ false)));
    ClusterIdentity was = fixture.store().get(ClusterIdentity.singletonKey()).orElseThrow();
    ClusterIdentity restored =
        new ClusterIdentity(was.cluster(), was.incarnation() + 1, was.formatLevel(), 1);
    ReconcileReplicas found =
        new ReconcileReplicas(fixture.nowMillis(), 2, chunk.pg(), List.of(), List.of(chunk.id()));
    change(new Change.Put(restored.withOrphanPolicy(ClusterIdentity.OrphanPolicy.RETAIN)));
    assertEquals(List.of(0L, 0L), fixture.done(found).ids());
    change(new Change.Put(restored.withOrphanPolicy(ClusterIdentity.OrphanPolicy.DELETE)));
    assertEquals(List.of(0L, 1L), fixture.done(found).ids());
  }

  @Test
  void aDrainNeedsAsManyOtherNodesAsFragments() {
    fixture.done(fixture.stripe(21, List.of(1, 2, 3, 4)));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new SetNodeAdminState(1, Node.AdminState.DRAINING));
  }

  private long dropped() {
    return fixture.done(new DropReplicas(fixture.nowMillis(), List.of(chunk.id()))).ids().get(0);
  }

  private void backups(Backup... backups) {
    long version = fixture.store().get(MapVersion.singletonKey()).orElseThrow().version();
    fixture.done(new ImportBackups(1, version, List.of(backups)));
  }

  @Test
  void onlyOneOfEachFragmentIsTaken() {
    List<ChunkId> shards = places();
    CommitErasureCoding right = fixture.coded(WORKER, worker, chunk, CODING, shards);
    fixture.rejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, with(right, worker, right.receipts().subList(0, 2)));
    fixture.rejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, with(right, worker, right.receipts().reversed()));
    fixture.rejected(
        ErrorCode.NOT_ALLOCATED, with(right, fixture.session(WORKER), right.receipts()));
    fixture.done(right);
    fixture.rejected(ErrorCode.STALE, right);
  }

  private static CommitErasureCoding with(
      CommitErasureCoding command, long session, List<ChunkReceipt> receipts) {
    return new CommitErasureCoding(
        command.caller(),
        session,
        command.chunk(),
        command.scheme(),
        receipts,
        command.replicasUntilMillis());
  }
}
