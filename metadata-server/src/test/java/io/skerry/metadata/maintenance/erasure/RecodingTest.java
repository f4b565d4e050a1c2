package io.skerry.metadata.maintenance.erasure;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.erasure.StartTranscode;
import io.skerry.metadata.command.erasure.StopTranscode;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.health.NamespaceActivityReport;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Fragments of a former coding are found and written anew, and the order ends with the last.
class RecodingTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final ErasureScheme FORMER = new ErasureScheme(2, 1);
  private static final int MIB = 1 << 20;

  private final Scene fixture = new Scene();
  private final MemoryStore store = fixture.store();
  private final TranscodeScheduler scheduler = new TranscodeScheduler();
  private final TranscodeBacklog count = new TranscodeBacklog();
  private final long alice = fixture.session(ALICE);
  private final long worker = fixture.session(WORKER);
  private long nowMillis = fixture.nowMillis();

  @BeforeEach
  void formStripe() {
    fixture.done(fixture.stripe(11, List.of(1, 2, 4)));
  }

  @Test
  void nothingIsWrittenAnewWithoutAnOrderOrAfterItsStop() {
    coded("f", 0, 2);
    assertFalse(scheduler.hasWork(store, nowMillis));
    start();
    assertTrue(scheduler.hasWork(store, nowMillis));

    fixture.done(new StopTranscode(ADMIN, transcode()));
    fixture.done(new RecordTranscodeProgress(transcode(), MIB)); // of a count that was under way
    assertFalse(scheduler.hasWork(store, nowMillis));
  }

  @Test
  void anOrderTakesAnAdministratorAndTheAdoptedCoding() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, new StartTranscode(ALICE, transcode()));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new StopTranscode(ALICE, transcode()));
    fixture.rejected(
        ErrorCode.RETRY, new StartTranscode(ADMIN, new Transcode(NAMESPACE, Optional.of(FORMER))));
  }

  @Test
  void stretchesEndAtHolesCopiesAndTheSizeOfAChunk() {
    coded("f", 0, 2);
    coded("f", 2, 4);
    coded("f", 5, 7);
    written("f", 7, 8);
    coded("f", 8, 20);
    coded("f", 20, 25);
    start();

    assertEquals(List.of("0-4", "5-7", "8-20", "20-25"), work());
    assertEquals(0, counted());
  }

  @Test
  void fragmentsOfThePresentCodingStay() {
    coded("f", 0, 2);
    want(FORMER);
    start();

    assertEquals(List.of(), work());
    assertEquals(0, counted());
  }

  @Test
  void aCountForAnotherCodingEndsNothing() {
    coded("f", 0, 2);
    want(FORMER);
    start();
    RecordTranscodeProgress late = count.step(store).getFirst();
    want(new ErasureScheme(3, 1));

    fixture.done(late);
    assertEquals(2 * MIB, counted());
  }

  @Test
  void aLongExtentIsSplitUnlessItHasChanged() {
    coded("f", 0, 41);
    written("f", 0, 1);
    start();
    Extent whole = take().orElseThrow().extents().getFirst();
    SplitExtent split = new SplitExtent(whole, TranscodeScheduler.MAX_BYTES);
    fixture.done(split);

    assertEquals(
        List.of(0, 1, 17, 33),
        store.all(Extent.class).stream().map(it -> it.chunkOffset() / MIB).toList());
    assertEquals(List.of("1-17", "17-33", "33-41"), work());
    List<Extent> replaced = store.all(Extent.class);
    fixture.done(split);
    assertEquals(replaced, store.all(Extent.class));
  }

  @Test
  void theNextRoundFindsWhatAWorkerHasLeftAndWhatWasClonedBehindIt() {
    fixture.file(ALICE, "before", 0644);
    coded("f", 0, 2);
    coded("g", 0, 3);
    start();
    assertTrue(take().isPresent());
    fixture.done(new CloneRange(fixture.tick(), ALICE, at("g"), 0, MIB, at("before"), 0, alice));
    assertEquals(List.of("0-3"), work());
    assertEquals(List.of(), work(), "it rests");
    assertEquals(5 * MIB, counted());

    nowMillis += TranscodeScheduler.ROUND_DELAY_MILLIS;
    assertEquals(List.of("0-1", "0-2"), work());
    assertEquals(0, counted());
  }

  @Test
  void manyOtherChunksAreGoneThroughInSteps() {
    Inode other = fixture.file(ALICE, "other", 0644);
    for (int i = 0; i < 20_000; i++) {
      ChunkId id = ChunkId.of(1, 1, i + 1L);
      put(new Chunk(id, NAMESPACE, 1, 1, other.fileKey(), 1, 0, 1));
      put(new Extent(NAMESPACE, other.id(), i, id, 0, 1));
    }
    coded("f", 0, 2);
    start();

    assertEquals(2 * MIB, counted());
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertEquals(List.of("0-2"), work());
    assertEquals(0, counted());
  }

  @Test
  void contentsKeepTheirAgeAndABackupItsFragments() {
    Chunk former = coded("f", 0, 2);
    long version = store.get(MapVersion.singletonKey()).orElseThrow().version();
    fixture.done(new ImportBackups(1, version, List.of(new Backup(3, 5, 1 << 30, "admin", true))));
    start();
    assertEquals(List.of("0-2"), work());

    assertEquals(
        former.committedAtMillis(),
        chunk(store.all(Extent.class).getFirst().chunk()).committedAtMillis());
    assertTrue(ErasureCodedChunks.allShardsAvailable(store, chunk(former.id())));
    assertEquals(0, counted());
  }

  @Test
  void whatWasErasedKeepsNoOrderAlive() {
    coded("f", 0, 2);
    start();
    Namespace erased = namespace().withKey(new byte[0], 1);
    fixture.done(
        new ImportClusterMap(
            5, 1, Scene.adoption(1).cluster(), 0, List.of(), List.of(), List.of(erased)));

    assertEquals(List.of(), work());
    assertEquals(0, counted());
  }

  @Test
  void itWaitsForRoomNodesAndAWorkerAndHealthSaysSo() {
    coded("f", 0, 2);
    start();
    assertTrue(said().contains("waits for a worker"), this::said);
    Node two = store.get(Node.key(2)).orElseThrow();
    put(new Node(9, "w1", Role.WORKER, two.location(), "", true, new Node.Space(0, 0)));
    assertEquals("/demo has up to 2 MiB left to recode", said());

    put(two.withState(true, two.address(), new Node.Space(100L << 30, 9L << 30)));
    assertWaitsForNodes();
    put(two.withState(false, two.address(), two.space()));
    assertWaitsForNodes();
    put(two);
    want(new ErasureScheme(3, 1));
    assertWaitsForNodes();

    fixture.done(fixture.stripe(21, List.of(1, 2, 3, 4)));
    assertEquals(List.of("0-2"), work());
  }

  private void assertWaitsForNodes() {
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertTrue(said().contains("waits for storage nodes"), this::said);
  }

  private String said() {
    NamespaceActivityReport work = new NamespaceActivityReport(Instant.EPOCH);
    work.add(store, namespace());
    return String.join("; ", work.activities());
  }

  private Namespace namespace() {
    return store.get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private Transcode transcode() {
    return Transcode.of(namespace());
  }

  private void want(ErasureScheme coding) {
    fixture.done(
        NamespaceUpdates.coding(ADMIN, "demo", Optional.of(new Namespace.ErasureRule(coding, 60))));
  }

  private void start() {
    fixture.done(new StartTranscode(ADMIN, transcode()));
  }

  private Optional<CompactionRange> take() {
    return scheduler.take(store, nowMillis);
  }

  /// Does what is given.
  ///
  /// @return from where to where, in MiB
  private List<String> work() {
    List<String> done = new ArrayList<>();
    for (Optional<CompactionRange> next = take(); next.isPresent(); next = take()) {
      CompactionRange it = next.get();
      Inode file = store.get(Inode.key(NAMESPACE, it.extents().getFirst().inode())).orElseThrow();
      ChunkId id = fixture.chunks(WORKER, worker, 1).getFirst();
      NewChunk chunk = fixture.written(worker, id, it.start(), (int) it.bytes(), 3);
      fixture.done(
          new ReplaceExtents(
              fixture.tick(),
              WORKER,
              worker,
              NAMESPACE,
              file.id(),
              it.extents(),
              file.fileKey(),
              chunk));
      done.add(it.start() / MIB + "-" + it.end() / MIB);
    }
    return done;
  }

  /// What is left after a whole count or more.
  private long counted() {
    for (int step = 0; step < 10; step++) {
      count.step(store).forEach(fixture::done);
    }
    return transcode().bytesLeft(store);
  }

  private Chunk written(String name, int fromMib, int toMib) {
    Inode file = fixture.exists(name) ? fixture.stat(name) : fixture.file(ALICE, name, 0644);
    ChunkId id = fixture.chunks(ALICE, alice, 1).getFirst();
    NewChunk chunk = fixture.written(alice, id, (long) fromMib * MIB, (toMib - fromMib) * MIB, 3);
    fixture.done(fixture.commit(ALICE, alice, file, chunk));
    return chunk(id);
  }

  private Chunk coded(String name, int fromMib, int toMib) {
    Chunk chunk = written(name, fromMib, toMib);
    AllocationRequest demand = new AllocationRequest(worker, 1, 7, List.of(), 0);
    List<ChunkId> shards =
        fixture.done(new AllocateStripe(WORKER, NAMESPACE, FORMER, demand)).chunks();
    fixture.done(fixture.coded(WORKER, worker, chunk, FORMER, shards));
    return chunk;
  }

  private Chunk chunk(ChunkId id) {
    return store.get(Chunk.key(id)).orElseThrow();
  }

  private void put(Row row) {
    store.commit(store.appliedIndex() + 1, List.of(new Change.Put(row)));
  }
}
