package io.skerry.metadata.rules.extent;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.compaction.AdvanceCompactionCandidate;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Files that fall into pieces are found by what is written to them, and a worker's steps come to
/// an end: few extents, no dead bytes to speak of, and not much written for that.
final class CompactionTest {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final int CHUNK = 16 << 20;
  private static final int PAGE = 4_096;

  private final Scene fixture = new Scene();
  private Inode file;
  private long session;
  private long worker;

  @BeforeEach
  void makeFile() {
    file = fixture.file(ALICE, "f", 0640);
    session = fixture.session(ALICE);
    worker = fixture.session(WORKER);
  }

  private void write(long offset, int length) {
    ChunkId chunk = fixture.chunks(ALICE, session, 1).get(0);
    fixture.done(
        fixture.commit(ALICE, session, file, fixture.written(session, chunk, offset, length, 3)));
  }

  private List<Extent> extents() {
    return fixture.store().scan(Extent.of(NAMESPACE, file.id()), 1 << 20);
  }

  private List<CompactionCandidate> marks() {
    return fixture.store().all(CompactionCandidate.class);
  }

  private long deadBytes() {
    return fixture.store().all(Chunk.class).stream()
        .mapToLong(chunk -> chunk.length() - chunk.liveBytes())
        .sum();
  }

  /// Does what a worker would do until nothing is left.
  ///
  /// @return bytes written again
  private long compact() {
    long written = 0;
    for (int step = 0; !marks().isEmpty(); step++) {
      assertTrue(step < 1_000, "no end: " + marks());
      CompactionCandidate mark = marks().get(0);
      CompactionRange.SearchResult look = CompactionRange.search(fixture.store(), mark, CHUNK);
      if (look.found().isPresent()) {
        CompactionRange stretch = look.found().get();
        fixture.done(replacing(stretch.extents(), (int) (stretch.end() - stretch.start())));
        written += stretch.end() - stretch.start();
      } else {
        fixture.done(new AdvanceCompactionCandidate(mark, look.next()));
      }
    }
    return written;
  }

  private ReplaceExtents replacing(List<Extent> extents, int length) {
    ChunkId chunk = fixture.chunks(WORKER, worker, 1).get(0);
    long offset = extents.get(0).offset();
    return new ReplaceExtents(
        fixture.tick(),
        WORKER,
        worker,
        NAMESPACE,
        file.id(),
        extents,
        file.fileKey(),
        fixture.written(worker, chunk, offset, length, 3));
  }

  @Test
  void pagesWrittenHereAndThereComeTogetherAgain() {
    long bytes = 4L * CHUNK + 5 * CHUNK / 2;
    for (long offset = 0; offset < bytes; offset += CHUNK) {
      write(offset, (int) Math.min(CHUNK, bytes - offset));
    }
    assertEquals(List.of(), marks(), "a file in large pieces is left alone");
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
    assertEquals(before.withExtras(after.extras()), after, "nobody can see it");
    assertTrue(after.extras().layout() > 0, "but who has the extents loads them again");
  }

  @Test
  void aFileThatGrowsLineByLineIsNotWrittenAgainAndAgain() {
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
  void whatIsLeftOfAMostlyDeadChunkIsWrittenAgain() {
    write(0, CHUNK);
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));
    assertEquals(1, marks().size());

    assertEquals(1 << 20, compact());
    assertEquals(0, deadBytes());
  }

  @Test
  void whatCloneAndFileShareIsNotWrittenForOneOfThem() {
    write(0, CHUNK);
    fixture.done(new CloneFile(fixture.tick(), ALICE, at("f"), at("g"), Mode.of(0644), Scene.KEY));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 1 << 20));

    assertEquals(0, compact());
  }

  @Test
  void pagesWithHolesBetweenStayApart() {
    for (int i = 0; i < 500; i++) {
      write(3L * i * PAGE, PAGE);
    }
    assertEquals(0, compact());
    assertEquals(500, extents().size());
  }

  @Test
  void whateverDiffersIsNotReplaced() {
    write(0, 10);
    write(10, 10);
    write(30, 10);
    List<Extent> seen = extents();
    List<Extent> run = seen.subList(0, 2);
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, replacing(seen, 40));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, replacing(run, 19));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, replacing(List.of(), 20, run.get(0)));

    write(5, 2);
    fixture.rejected(ErrorCode.VERSION_CONFLICT, replacing(run, 20));

    List<Extent> now = extents();
    List<Extent> hidden = new ArrayList<>(now.subList(0, 4));
    hidden.remove(1);
    fixture.rejected(ErrorCode.VERSION_CONFLICT, replacing(hidden, 20));
    fixture.done(replacing(now.subList(0, 4), 20));
    assertEquals(2, extents().size());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    fixture.rejected(ErrorCode.STALE, replacing(now.subList(0, 4), 20));
  }

  @Test
  void aWorkerScattersNoBytes() {
    write(0, 10);
    ChunkId id = fixture.chunks(WORKER, worker, 1).get(0);
    NewChunk chunk =
        fixture
            .written(worker, id, 0, 10, 3)
            .withMappings(List.of(new NewChunk.ExtentMapping(5, 50)));

    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT,
        new ReplaceExtents(
            fixture.tick(),
            WORKER,
            worker,
            NAMESPACE,
            file.id(),
            extents(),
            file.fileKey(),
            chunk));
  }

  private ReplaceExtents replacing(List<Extent> none, int length, Extent like) {
    ReplaceExtents some = replacing(List.of(like), length);
    return new ReplaceExtents(
        some.nowNanos(), WORKER, worker, NAMESPACE, file.id(), none, file.fileKey(), some.chunk());
  }

  @Test
  void whoOutrunsTheWorkersIsSlowedDownAndNeverRefused() {
    for (int i = 0; i < 20; i++) {
      write((long) i * PAGE, PAGE);
    }
    long now = fixture.nowMillis();
    CompactionCandidate crowded =
        new CompactionCandidate(NAMESPACE, file.id(), 0, Fragmentation.THROTTLE_EXTENTS + 1, now);
    fixture.store().commit(fixture.store().appliedIndex() + 1, List.of(new Change.Put(crowded)));
    ChunkId chunk = fixture.chunks(ALICE, session, 1).get(0);
    NewChunk more = fixture.written(session, chunk, 1 << 20, PAGE, 3);

    fixture.rejected(ErrorCode.RETRY, fixture.commit(ALICE, session, file, more));
    while (fixture.nowMillis() < now + 50) {
      fixture.tick();
    }
    fixture.done(fixture.commit(ALICE, session, file, more));
  }

  @Test
  void marksGoWithTheirFile() {
    for (int i = 0; i < 200; i++) {
      write((long) i * PAGE, PAGE);
    }
    assertEquals(1, marks().size());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    while (fixture.done(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      // in steps
    }
    assertEquals(List.of(), marks());
    assertEquals(List.of(), extents());
  }

  @Test
  void whatWasErasedIsLeftAloneThoughTheNamespaceHasAKeyAgain() {
    for (int i = 0; i < 64; i++) {
      write((long) i * PAGE, PAGE);
    }
    assertEquals(1, marks().size());
    adoptKey(new byte[0], 1);
    adoptKey(new byte[40], 2);
    AllocationRequest none = new AllocationRequest(session, 0, 7, List.of(), 0);
    fixture.done(new OpenForWrite(fixture.tick(), ALICE, at("f"), fixture.key(), none));
    file = fixture.stat("f");
    for (int i = 64; i < 100; i++) {
      write((long) i * PAGE, PAGE);
    }

    assertEquals(36L * PAGE, compact(), "only what was written under the new key");
  }

  private void adoptKey(byte[] key, int version) {
    Namespace demo = fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
    List<Namespace> changed = List.of(demo.withKey(key, version));
    fixture.done(
        new ImportClusterMap(5, 1, Scene.adoption(1).cluster(), 0, List.of(), List.of(), changed));
  }
}
