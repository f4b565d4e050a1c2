package io.skerry.metadata.maintenance.erasure;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.erasure.StartTranscode;
import io.skerry.metadata.command.erasure.StopTranscode;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.health.NamespaceActivityReport;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.health.HealthNotice;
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

/// Tests that a transcode rewrites all data stored under a previous erasure scheme and then
/// completes.
class TranscodeTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final ErasureScheme OLD_SCHEME = new ErasureScheme(2, 1);
  private static final int MIB = 1 << 20;

  private final MetadataFixture fixture = new MetadataFixture();
  private final MemoryStore store = fixture.store();
  private final TranscodeScheduler scheduler = new TranscodeScheduler();
  private final TranscodeBacklog backlog = new TranscodeBacklog();
  private final long alice = fixture.openSession(ALICE);
  private final long worker = fixture.openSession(WORKER);
  private long nowMillis = fixture.nowMillis();

  @BeforeEach
  void createStripe() {
    fixture.runOk(fixture.stripe(11, List.of(1, 2, 4)));
  }

  @Test
  void schedulesWorkOnlyBetweenStartAndStop() {
    writeErasureCoded("f", 0, 2);
    assertFalse(scheduler.hasWork(store, nowMillis));
    start();
    assertTrue(scheduler.hasWork(store, nowMillis));

    fixture.runOk(new StopTranscode(ADMIN, transcode()));
    fixture.runOk(new RecordTranscodeProgress(transcode(), MIB)); // from a scan in progress
    assertFalse(scheduler.hasWork(store, nowMillis));
  }

  @Test
  void requiresAdministratorAndImportedScheme() {
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new StartTranscode(ALICE, transcode()));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new StopTranscode(ALICE, transcode()));
    fixture.assertRejected(
        ErrorCode.RETRY,
        new StartTranscode(ADMIN, new Transcode(NAMESPACE, Optional.of(OLD_SCHEME))));
  }

  @Test
  void rangesEndAtHolesReplicatedDataAndChunkSize() {
    writeErasureCoded("f", 0, 2);
    writeErasureCoded("f", 2, 4);
    writeErasureCoded("f", 5, 7);
    writeReplicated("f", 7, 8);
    writeErasureCoded("f", 8, 20);
    writeErasureCoded("f", 20, 25);
    start();

    assertEquals(List.of("0-4", "5-7", "8-20", "20-25"), runTasks());
    assertEquals(0, remainingBytes());
  }

  @Test
  void shardsOfCurrentSchemeAreNotRewritten() {
    writeErasureCoded("f", 0, 2);
    setScheme(OLD_SCHEME);
    start();

    assertEquals(List.of(), runTasks());
    assertEquals(0, remainingBytes());
  }

  @Test
  void progressForAnotherSchemeIsIgnored() {
    writeErasureCoded("f", 0, 2);
    setScheme(OLD_SCHEME);
    start();
    RecordTranscodeProgress late = backlog.step(store).getFirst();
    setScheme(new ErasureScheme(3, 1));

    fixture.runOk(late);
    assertEquals(2 * MIB, remainingBytes());
  }

  @Test
  void longExtentIsSplitUnlessModified() {
    writeErasureCoded("f", 0, 41);
    writeReplicated("f", 0, 1);
    start();
    Extent whole = take().orElseThrow().extents().getFirst();
    SplitExtent split = new SplitExtent(whole, TranscodeScheduler.MAX_BYTES);
    fixture.runOk(split);

    assertEquals(
        List.of(0, 1, 17, 33),
        store.all(Extent.class).stream().map(it -> it.chunkOffset() / MIB).toList());
    assertEquals(List.of("1-17", "17-33", "33-41"), runTasks());
    List<Extent> replaced = store.all(Extent.class);
    fixture.runOk(split);
    assertEquals(replaced, store.all(Extent.class));
  }

  @Test
  void nextRoundFindsAbandonedAndClonedRanges() {
    fixture.createFile(ALICE, "before", 0644);
    writeErasureCoded("f", 0, 2);
    writeErasureCoded("g", 0, 3);
    start();
    assertTrue(take().isPresent());
    fixture.runOk(new CloneRange(fixture.tick(), ALICE, at("g"), 0, MIB, at("before"), 0, alice));
    assertEquals(List.of("0-3"), runTasks());
    assertEquals(List.of(), runTasks(), "the next round is not due");
    assertEquals(5 * MIB, remainingBytes());

    nowMillis += TranscodeScheduler.ROUND_DELAY_MILLIS;
    assertEquals(List.of("0-1", "0-2"), runTasks());
    assertEquals(0, remainingBytes());
  }

  @Test
  void unrelatedChunksAreScannedIncrementally() {
    Inode other = fixture.createFile(ALICE, "other", 0644);
    for (int i = 0; i < 20_000; i++) {
      ChunkId id = ChunkId.of(1, 1, i + 1L);
      put(new Chunk(id, NAMESPACE, 1, 1, other.fileKey(), 1, 0, 1));
      put(new Extent(NAMESPACE, other.id(), i, id, 0, 1));
    }
    writeErasureCoded("f", 0, 2);
    start();

    assertEquals(2 * MIB, remainingBytes());
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertEquals(List.of("0-2"), runTasks());
    assertEquals(0, remainingBytes());
  }

  @Test
  void preservesChunkAgeAndShardsRetainedForBackups() {
    Chunk original = writeErasureCoded("f", 0, 2);
    long version = store.get(MapVersion.singletonKey()).orElseThrow().version();
    fixture.runOk(new ImportBackups(1, version, List.of(new Backup(3, 5, 1 << 30, "admin", true))));
    start();
    assertEquals(List.of("0-2"), runTasks());

    assertEquals(
        original.committedAtMillis(),
        chunk(store.all(Extent.class).getFirst().chunk()).committedAtMillis());
    assertTrue(ErasureCodedChunks.allShardsAvailable(store, chunk(original.id())));
    assertEquals(0, remainingBytes());
  }

  @Test
  void completesAndLeavesTheShardsOfSnapshots() {
    Chunk original = writeErasureCoded("f", 0, 2);
    new HistoryFixture(fixture).snapshot("s");
    start();

    assertEquals(List.of("0-2"), runTasks());

    assertTrue(ErasureCodedChunks.allShardsAvailable(store, chunk(original.id())));
    assertEquals(0, remainingBytes());
  }

  @Test
  void transcodeOfErasedNamespaceCompletes() {
    writeErasureCoded("f", 0, 2);
    start();
    Namespace erased = namespace().withKey(new byte[0], 1);
    fixture.runOk(
        new ImportClusterMap(
            5,
            1,
            MetadataFixture.clusterMapImport(1).cluster(),
            0,
            List.of(),
            List.of(),
            List.of(erased)));

    assertEquals(List.of(), runTasks());
    assertEquals(0, remainingBytes());
  }

  @Test
  void waitsForSpaceNodesAndWorkerAndReportsWhy() {
    writeErasureCoded("f", 0, 2);
    start();
    assertTrue(activities().contains("waiting for a worker"), this::activities);
    Node two = store.get(Node.key(2)).orElseThrow();
    put(new Node(9, "w1", Role.WORKER, two.location(), "", true, new Node.Space(0, 0)));
    assertEquals("/demo has up to 2 MiB left to transcode [transcoding]", activities());

    put(two.withState(true, two.address(), new Node.Space(100L << 30, 9L << 30)));
    assertWaitsForNodes();
    put(two.withState(false, two.address(), two.space()));
    assertWaitsForNodes();
    put(two);
    setScheme(new ErasureScheme(3, 1));
    assertWaitsForNodes();

    fixture.runOk(fixture.stripe(21, List.of(1, 2, 3, 4)));
    assertEquals(List.of("0-2"), runTasks());
  }

  @Test
  void p6WriteQuorumDoesNotReplaceTwoParityShards() {
    fixture.runOk(fixture.stripe(21, List.of(1, 2, 3, 4)));
    fixture.runOk(encode(writeReplicated("f", 0, 2), new ErasureScheme(2, 2)));
    List<Extent> extents = store.all(Extent.class);

    fixture.assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, rewrite(extents, 2, Optional.empty()));
    fixture.runOk(rewrite(extents, 3, Optional.empty()));
  }

  @Test
  void p6WriteQuorumReplacesOnlyDegradedReplicas() {
    Chunk old = writeReplicated("f", 0, 2);
    ReplaceExtents rewrite = rewrite(store.all(Extent.class), 2, Optional.empty());
    fixture.assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, rewrite);

    put(new MissingReplica(2, old.pg(), old.id()));
    fixture.runOk(rewrite);
  }

  @Test
  void p6ThreeParityShardsAreReplacedOnlyByAvailableShards() {
    ErasureScheme scheme = new ErasureScheme(2, 3);
    Node two = store.get(Node.key(2)).orElseThrow();
    Node five = new Node(5, "s5", Role.STORAGE, two.location(), "", true, two.space());
    put(five);
    fixture.runOk(fixture.stripe(21, List.of(1, 2, 3, 4, 5)));
    setScheme(scheme);
    writeReplicated("f", 0, 1);
    fixture.runOk(encode(writeReplicated("f", 1, 3), scheme));
    List<Extent> extents = store.all(Extent.class);
    ReplaceExtents encoded = rewrite(extents, 2, Optional.of(scheme));

    fixture.assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, rewrite(extents, 3, Optional.empty()));
    put(five.withState(false, "", five.space()));
    fixture.assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, encoded);
    put(five);
    fixture.runOk(encoded);

    assertEquals(
        encoded.shards().orElseThrow().digests(),
        ErasureCodedChunks.shards(store, chunk(encoded.chunk().chunk())).stream()
            .map(Chunk::ciphertextDigest)
            .toList());
    assertEquals(3 * MIB, store.counter(Counter.Kind.ERASURE_CODED_BYTES, NAMESPACE));
  }

  private void assertWaitsForNodes() {
    assertFalse(scheduler.hasWork(store, nowMillis));
    assertTrue(activities().contains("waiting for storage nodes"), this::activities);
  }

  private String activities() {
    NamespaceActivityReport report = new NamespaceActivityReport(Instant.EPOCH);
    report.add(store, namespace());
    return String.join("; ", report.activities().stream().map(HealthNotice::line).toList());
  }

  private Namespace namespace() {
    return store.get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private Transcode transcode() {
    return Transcode.of(namespace());
  }

  private void setScheme(ErasureScheme scheme) {
    fixture.runOk(
        NamespaceUpdates.erasureCoding(
            ADMIN, "demo", Optional.of(new Namespace.ErasureRule(scheme, 60))));
  }

  private void start() {
    fixture.runOk(new StartTranscode(ADMIN, transcode()));
  }

  private Optional<CompactionRange> take() {
    return scheduler.take(store, nowMillis);
  }

  /// Executes all available tasks as a worker would.
  ///
  /// @return the rewritten ranges as `start-end` in MiB
  private List<String> runTasks() {
    List<String> done = new ArrayList<>();
    for (Optional<CompactionRange> next = take(); next.isPresent(); next = take()) {
      CompactionRange it = next.get();
      fixture.runOk(rewrite(it.extents(), 3, Optional.empty()));
      done.add(it.start() / MIB + "-" + it.end() / MIB);
    }
    return done;
  }

  /// Returns the remaining bytes after at least one full backlog scan.
  private long remainingBytes() {
    for (int step = 0; step < 10; step++) {
      backlog.step(store).forEach(fixture::runOk);
    }
    return transcode().bytesLeft(store);
  }

  private Chunk writeReplicated(String name, int fromMib, int toMib) {
    Inode file = fixture.exists(name) ? fixture.stat(name) : fixture.createFile(ALICE, name, 0644);
    ChunkId id = fixture.allocateChunks(ALICE, alice, 1).getFirst();
    NewChunk chunk =
        fixture.writtenChunk(alice, id, (long) fromMib * MIB, (toMib - fromMib) * MIB, 3);
    fixture.runOk(fixture.commit(ALICE, alice, file, chunk));
    return chunk(id);
  }

  private Chunk writeErasureCoded(String name, int fromMib, int toMib) {
    Chunk chunk = writeReplicated(name, fromMib, toMib);
    fixture.runOk(encode(chunk, OLD_SCHEME));
    return chunk;
  }

  private CommitErasureCoding encode(Chunk chunk, ErasureScheme scheme) {
    AllocationRequest request = new AllocationRequest(worker, 1, 7, List.of(), 0);
    List<ChunkId> shards =
        fixture.runOk(new AllocateStripe(WORKER, NAMESPACE, scheme, request)).chunks();
    return fixture.commitShards(WORKER, worker, chunk, scheme, shards);
  }

  private ReplaceExtents rewrite(
      List<Extent> extents, int replicas, Optional<ErasureScheme> scheme) {
    CompactionRange range = new CompactionRange(extents);
    Inode file = store.get(Inode.key(NAMESPACE, extents.getFirst().inode())).orElseThrow();
    ChunkId id = fixture.allocateChunks(WORKER, worker, 1).getFirst();
    NewChunk chunk = fixture.writtenChunk(worker, id, range.start(), (int) range.bytes(), replicas);
    Chunk row = new Chunk(id, NAMESPACE, 1, 1, 0, chunk.length(), 0, 1);
    return new ReplaceExtents(
        fixture.tick(),
        WORKER,
        worker,
        NAMESPACE,
        file.id(),
        extents,
        file.fileKey(),
        chunk,
        scheme.map(it -> encode(row, it)));
  }

  private Chunk chunk(ChunkId id) {
    return store.get(Chunk.key(id)).orElseThrow();
  }

  private void put(Row row) {
    store.commitIndexed(store.appliedIndex() + 1, List.of(new Change.Put(row)));
  }
}
