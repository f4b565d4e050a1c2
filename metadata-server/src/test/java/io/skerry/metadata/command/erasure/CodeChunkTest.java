package io.skerry.metadata.command.erasure;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.backup.AdoptBackups;
import io.skerry.metadata.command.cluster.SetNodeDuty;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.replication.ReconcileCopies;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Debt;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.HeldChunk;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.ChunkDemand;
import io.skerry.metadata.rules.chunk.CodedChunks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Chunks that lie in fragments: copies go only when every fragment is there, and everything goes
/// with the file.
class CodeChunkTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final Coding CODING = new Coding(2, 1);
  private static final int LENGTH = 5 << 20;

  private final Scene scene = new Scene();
  private long worker;
  private Chunk chunk;

  @BeforeEach
  void writeFile() {
    scene.done(scene.stripe(11, List.of(1, 2, 4)));
    Inode file = scene.file(ALICE, "f", 0640);
    long session = scene.session(ALICE);
    ChunkId id = scene.chunks(ALICE, session, 1).get(0);
    scene.done(scene.commit(ALICE, session, file, scene.written(session, id, 0, LENGTH, 3)));
    chunk = row(id).orElseThrow();
    worker = scene.session(WORKER);
  }

  private Optional<Chunk> row(ChunkId id) {
    return scene.store().get(Chunk.key(id));
  }

  private List<ChunkId> places() {
    ChunkDemand demand = new ChunkDemand(worker, 1, 7, List.of(), 0);
    return scene.done(new AllocateStripe(WORKER, NAMESPACE, CODING, demand)).chunks();
  }

  private List<ChunkId> code() {
    List<ChunkId> fragments = places();
    scene.done(scene.coded(WORKER, worker, chunk, CODING, fragments));
    return fragments;
  }

  private List<Garbage> deletes(int node) {
    return new NodeTasks().deletes(scene.store(), node, scene.nowMillis() + 1, id -> false);
  }

  @Test
  void copiesGoOnceEveryFragmentIsOnANodeThatIsUp() {
    List<ChunkId> fragments = code();
    assertEquals(fragments, row(chunk.id()).orElseThrow().coded().orElseThrow().fragments());
    assertTrue(row(chunk.id()).orElseThrow().placeless());
    assertEquals(List.of(chunk.id()), deletes(2).stream().map(Garbage::chunk).toList());

    Node four = scene.store().get(Node.key(4)).orElseThrow();
    change(new Change.Put(four.withState(false, four.address(), four.space())));
    assertEquals(List.of(), deletes(2), "a fragment is not to be had");
    change(new Change.Put(four));
    change(new Change.Put(new Debt(4, 13, fragments.get(2), true)));
    assertEquals(List.of(), deletes(2), "a fragment is damaged");
  }

  @Test
  void aStripeThatWasClosedMeanwhileTakesNoFragments() {
    List<ChunkId> fragments = places();
    Command commit = scene.coded(WORKER, worker, chunk, CODING, fragments);
    scene.done(new ReviewStripes());

    scene.rejected(ErrorCode.STALE_EPOCH, commit);
  }

  private void change(Change change) {
    scene.store().commit(scene.store().appliedIndex() + 1, List.of(change));
  }

  @Test
  void aFragmentIsMadeOfOthersWhenItsNodeIsGone() {
    List<ChunkId> fragments = code();
    change(new Change.Put(new Debt(4, 13, fragments.get(2), true)));
    NodeTasks.Fetch fetch = new NodeTasks().fetches(scene.store(), 4).get(0);
    assertEquals(List.of(), fetch.sources());
    assertEquals(
        fragments.subList(0, 2),
        fetch.rebuild().orElseThrow().fragments().stream().map(it -> it.chunk().id()).toList());
    assertTrue(CodedChunks.recoverable(scene.store(), row(fragments.get(2)).orElseThrow(), 4));

    Node one = scene.store().get(Node.key(1)).orElseThrow();
    change(new Change.Put(one.withState(false, one.address(), one.space())));
    assertEquals(
        Optional.empty(), new NodeTasks().fetches(scene.store(), 4).get(0).rebuild(), "too few");
  }

  @Test
  void fragmentsGoWithTheFile() {
    List<ChunkId> fragments = code();
    PlacementGroup last = scene.store().get(PlacementGroup.key(13)).orElseThrow();
    change(new Change.Put(last.changed(List.of()))); // its node was lost
    scene.done(new Unlink(scene.tick(), ALICE, at("f")));
    for (int i = 0; i < 10; i++) {
      scene.run(new PurgeStep(scene.tick(), 100, PurgeStep.Start.BEGINNING));
    }
    assertEquals(List.of(), scene.store().all(Chunk.class));
    List<ChunkId> garbage = scene.store().all(Garbage.class).stream().map(Garbage::chunk).toList();
    assertEquals(List.of(chunk.id(), fragments.get(0), fragments.get(1)), garbage);
  }

  @Test
  void copiesStayAsLongAsABackupMayKnowThem() {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    code();
    Chunk both = row(chunk.id()).orElseThrow();
    assertEquals(chunk.pg(), both.pg());
    assertEquals(List.of(), scene.store().all(Garbage.class));
    assertEquals(0, dropped());

    backups(new Backup(4, 6, 1 << 30, "admin", true)); // this one knows the fragments
    assertEquals(1, dropped());
    assertTrue(row(chunk.id()).orElseThrow().placeless());
    assertEquals(List.of(), scene.store().all(HeldChunk.class));
  }

  @Test
  void copiesThatWereKeptStayAndAreReadWhileFragmentsAreMissing() throws Exception {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    List<ChunkId> fragments = code();
    assertTrue(opened().chunks().getFirst().placeless(), "the copies may go unannounced");
    change(new Change.Put(new Debt(4, 13, fragments.get(2), true)));
    change(new Change.Put(new Debt(2, 12, fragments.get(1), true)));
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
    return new OpenForRead(ALICE, at("f"), 0, 10, 0).answer(scene.store());
  }

  @Test
  void aRestoredClusterLeavesTheCopiesThatAnEarlierBackupKnows() {
    backups(new Backup(3, 5, 1 << 30, "admin", true));
    code();
    Chunk both = row(chunk.id()).orElseThrow();
    change(new Change.Put(both.withFragments(both.coded().orElseThrow(), /* copies= */ false)));
    ClusterIdentity was = scene.store().get(ClusterIdentity.only()).orElseThrow();
    ClusterIdentity restored =
        new ClusterIdentity(was.cluster(), was.incarnation() + 1, was.formatLevel(), 1);
    ReconcileCopies found =
        new ReconcileCopies(scene.nowMillis(), 2, chunk.pg(), List.of(), List.of(chunk.id()));
    change(new Change.Put(restored.with(ClusterIdentity.Older.KEPT)));
    assertEquals(List.of(0L, 0L), scene.done(found).ids());
    change(new Change.Put(restored.with(ClusterIdentity.Older.MAY_GO)));
    assertEquals(List.of(0L, 1L), scene.done(found).ids());
  }

  @Test
  void aDrainNeedsAsManyOtherNodesAsFragments() {
    scene.done(scene.stripe(21, List.of(1, 2, 3, 4)));
    scene.rejected(ErrorCode.NOT_PERMITTED, new SetNodeDuty(1, Node.Duty.DRAINING));
  }

  private long dropped() {
    return scene.done(new DropCopies(scene.nowMillis(), List.of(chunk.id()))).ids().get(0);
  }

  private void backups(Backup... backups) {
    long version = scene.store().get(MapVersion.only()).orElseThrow().version();
    scene.done(new AdoptBackups(1, version, List.of(backups)));
  }

  @Test
  void onlyOneOfEachFragmentIsTaken() {
    List<ChunkId> fragments = places();
    CodeChunk right = scene.coded(WORKER, worker, chunk, CODING, fragments);
    scene.rejected(
        ErrorCode.NOT_ENOUGH_COPIES, with(right, worker, right.receipts().subList(0, 2)));
    scene.rejected(ErrorCode.NOT_ENOUGH_COPIES, with(right, worker, right.receipts().reversed()));
    scene.rejected(ErrorCode.NOT_ALLOCATED, with(right, scene.session(WORKER), right.receipts()));
    scene.done(right);
    scene.rejected(ErrorCode.STALE, right);
  }

  private static CodeChunk with(CodeChunk command, long session, List<ChunkReceipt> receipts) {
    return new CodeChunk(
        command.caller(),
        session,
        command.chunk(),
        command.coding(),
        receipts,
        command.copiesUntilMillis());
  }
}
