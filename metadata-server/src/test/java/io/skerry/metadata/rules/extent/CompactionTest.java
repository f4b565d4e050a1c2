package io.skerry.metadata.rules.extent;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.compaction.AdvanceCompactionCandidate;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that writes mark fragmented files as compaction candidates, and that compaction terminates
/// with few extents, few dead bytes and low write amplification.
final class CompactionTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final int CHUNK = 16 << 20;
  private static final int PAGE = 4_096;

  private final MetadataFixture fixture = new MetadataFixture();
  private Inode file;
  private long session;
  private long worker;

  @BeforeEach
  void setUp() {
    file = fixture.createFile(ALICE, "f", 0640);
    session = fixture.openSession(ALICE);
    worker = fixture.openSession(WORKER);
  }

  private void write(long offset, int length) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).get(0);
    fixture.runOk(
        fixture.commit(
            ALICE, session, file, fixture.writtenChunk(session, chunk, offset, length, 3)));
  }

  private List<Extent> extents() {
    return fixture.store().scan(Extent.of(NAMESPACE, file.id()), 1 << 20);
  }

  private List<CompactionCandidate> candidates() {
    return fixture.store().all(CompactionCandidate.class);
  }

  private long deadBytes() {
    return fixture.store().all(Chunk.class).stream()
        .mapToLong(chunk -> chunk.length() - chunk.liveBytes())
        .sum();
  }

  /// Acts as a worker until no compaction candidate remains.
  ///
  /// @return the number of bytes rewritten
  private long compact() {
    long written = 0;
    for (int step = 0; !candidates().isEmpty(); step++) {
      assertTrue(step < 1_000, "compaction does not terminate: " + candidates());
      CompactionCandidate candidate = candidates().get(0);
      CompactionRange.SearchResult search =
          CompactionRange.search(fixture.store(), candidate, CHUNK);
      if (search.found().isPresent()) {
        CompactionRange range = search.found().get();
        fixture.runOk(replacing(range.extents(), (int) (range.end() - range.start())));
        written += range.end() - range.start();
      } else {
        fixture.runOk(new AdvanceCompactionCandidate(candidate, search.next()));
      }
    }
    return written;
  }

  private ReplaceExtents replacing(List<Extent> extents, int length) {
    ChunkId chunk = fixture.allocateChunks(WORKER, worker, 1).get(0);
    long offset = extents.get(0).offset();
    return new ReplaceExtents(
        fixture.tick(),
        WORKER,
        worker,
        NAMESPACE,
        file.id(),
        extents,
        file.fileKey(),
        fixture.writtenChunk(worker, chunk, offset, length, 3),
        Optional.empty());
  }

  @Test
  void randomPageWritesAreMerged() {
    long bytes = 4L * CHUNK + 5 * CHUNK / 2;
    for (long offset = 0; offset < bytes; offset += CHUNK) {
      write(offset, (int) Math.min(CHUNK, bytes - offset));
    }
    assertEquals(List.of(), candidates(), "a file with large extents is not a candidate");
    Random random = new Random(5);
    for (int i = 0; i < 1_500; i++) {
      write(random.nextInt((int) (bytes / PAGE)) * (long) PAGE, PAGE);
    }
    assertTrue(extents().size() > 2_500, () -> extents().size() + " extents");
    Inode before = fixture.stat("f");

    long written = compact();

    assertTrue(extents().size() <= 20, () -> extents().size() + " extents are left");
    assertTrue(written <= bytes, written + " bytes written for a file of " + bytes);
    assertTrue(deadBytes() < 1 << 20, () -> deadBytes() + " dead bytes are left");
    Inode after = fixture.stat("f");
    assertEquals(
        before.withExtras(after.extras()), after, "compaction must not change visible attributes");
    assertTrue(
        after.extras().layout() > 0, "the layout version must change to invalidate cached extents");
  }

  @Test
  void smallAppendsHaveBoundedWriteAmplification() {
    long written = 0;
    int lines = 6_000;
    int line = 200;
    for (int i = 0; i < lines; i++) {
      write((long) i * line, line);
      if (i % 500 == 0) {
        written += compact();
      }
    }
    written += compact();

    assertTrue(extents().size() < 100, () -> extents().size() + " extents are left");
    assertTrue(written < 10L * lines * line, written + " bytes written for " + lines * line);
  }

  @Test
  void mostlyDeadChunkIsRewritten() {
    write(0, CHUNK);
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));
    assertEquals(1, candidates().size());

    assertEquals(1 << 20, compact());
    assertEquals(0, deadBytes());
  }

  @Test
  void chunkSharedWithCloneIsNotRewritten() {
    write(0, CHUNK);
    fixture.runOk(
        new CloneFile(fixture.tick(), ALICE, at("f"), at("g"), Mode.of(0644), MetadataFixture.KEY));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));

    assertEquals(0, compact());
  }

  @Test
  void extentsSeparatedByHolesAreNotMerged() {
    for (int i = 0; i < 500; i++) {
      write(3L * i * PAGE, PAGE);
    }
    assertEquals(0, compact());
    assertEquals(500, extents().size());
  }

  @Test
  void replacementRequiresMatchingExtents() {
    write(0, 10);
    write(10, 10);
    write(30, 10);
    List<Extent> original = extents();
    List<Extent> run = original.subList(0, 2);
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, replacing(original, 40));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, replacing(run, 19));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, replacing(List.of(), 20, run.get(0)));

    write(5, 2);
    fixture.assertRejected(ErrorCode.VERSION_CONFLICT, replacing(run, 20));

    List<Extent> current = extents();
    List<Extent> incomplete = new ArrayList<>(current.subList(0, 4));
    incomplete.remove(1);
    fixture.assertRejected(ErrorCode.VERSION_CONFLICT, replacing(incomplete, 20));
    fixture.runOk(replacing(current.subList(0, 4), 20));
    assertEquals(2, extents().size());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    fixture.assertRejected(ErrorCode.STALE, replacing(current.subList(0, 4), 20));
  }

  @Test
  void replacementWithExtentMappingsIsRejected() {
    write(0, 10);
    ChunkId id = fixture.allocateChunks(WORKER, worker, 1).get(0);
    NewChunk chunk =
        fixture
            .writtenChunk(worker, id, 0, 10, 3)
            .withMappings(List.of(new NewChunk.ExtentMapping(5, 50)));

    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new ReplaceExtents(
            fixture.tick(),
            WORKER,
            worker,
            NAMESPACE,
            file.id(),
            extents(),
            file.fileKey(),
            chunk,
            Optional.empty()));
  }

  private ReplaceExtents replacing(List<Extent> extents, int length, Extent template) {
    ReplaceExtents command = replacing(List.of(template), length);
    return new ReplaceExtents(
        command.nowNanos(),
        WORKER,
        worker,
        NAMESPACE,
        file.id(),
        extents,
        file.fileKey(),
        command.chunk(),
        Optional.empty());
  }

  @Test
  void writerIsThrottledWhenCompactionLags() {
    for (int i = 0; i < 20; i++) {
      write((long) i * PAGE, PAGE);
    }
    long now = fixture.nowMillis();
    CompactionCandidate backlog =
        new CompactionCandidate(NAMESPACE, file.id(), 0, Fragmentation.THROTTLE_EXTENTS + 1, now);
    fixture.store().commit(fixture.store().appliedIndex() + 1, List.of(new Change.Put(backlog)));
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).get(0);
    NewChunk more = fixture.writtenChunk(session, chunk, 1 << 20, PAGE, 3);

    fixture.assertRejected(ErrorCode.RETRY, fixture.commit(ALICE, session, file, more));
    while (fixture.nowMillis() < now + 50) {
      fixture.tick();
    }
    fixture.runOk(fixture.commit(ALICE, session, file, more));
  }

  @Test
  void candidatesAreDeletedWithFile() {
    for (int i = 0; i < 200; i++) {
      write((long) i * PAGE, PAGE);
    }
    assertEquals(1, candidates().size());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    while (fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      // Repeat until the purge is complete.
    }
    assertEquals(List.of(), candidates());
    assertEquals(List.of(), extents());
  }

  @Test
  void dataWithErasedKeyIsSkippedAfterKeyRotation() {
    for (int i = 0; i < 64; i++) {
      write((long) i * PAGE, PAGE);
    }
    assertEquals(1, candidates().size());
    importKey(new byte[0], 1);
    importKey(new byte[40], 2);
    AllocationRequest none = new AllocationRequest(session, 0, 7, List.of(), 0);
    fixture.runOk(new OpenForWrite(fixture.tick(), ALICE, at("f"), fixture.key(), none));
    file = fixture.stat("f");
    for (int i = 64; i < 100; i++) {
      write((long) i * PAGE, PAGE);
    }

    assertEquals(36L * PAGE, compact(), "only data encrypted with the new key is compacted");
  }

  private void importKey(byte[] key, int version) {
    Namespace demo = fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
    List<Namespace> changed = List.of(demo.withKey(key, version));
    fixture.runOk(
        new ImportClusterMap(
            5, 1, MetadataFixture.clusterMapImport(1).cluster(), 0, List.of(), List.of(), changed));
  }

  @Test
  void chunkInSnapshotIsRewrittenOnlyAfterTheSnapshotIsReclaimed() {
    HistoryFixture history = new HistoryFixture(fixture);
    write(0, CHUNK);
    Snapshot snapshot = history.snapshot("s");
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));
    assertEquals(0, compact());

    history.delete(snapshot);
    history.reclaim();

    assertEquals(1 << 20, compact());
    assertEquals(0, deadBytes());
  }

  @Test
  void mostlyDeadChunkIsNotRewrittenIfALaterSnapshotWouldKeepIt() {
    write(0, CHUNK);
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));
    new HistoryFixture(fixture).snapshot("s");

    assertEquals(0, compact());
  }
}
