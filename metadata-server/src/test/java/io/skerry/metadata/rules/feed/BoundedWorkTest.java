package io.skerry.metadata.rules.feed;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Commands execute serially, so the number of rows that one reads must never be the product of two
/// caller-controlled values. A point lookup counts once per batch.
class BoundedWorkTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private long rows;
  private long scans;

  private final class CountingReader implements StateReader {
    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      rows++;
      return fixture.store().get(key);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      List<R> found = fixture.store().scan(range, limit);
      rows += found.size();
      scans++;
      return found;
    }
  }

  private Outcome runCountingReads(Command command) {
    return new Batch(new CountingReader())
        .execute(new Submission(ALICE, Optional.empty(), command));
  }

  private CommitFile oneByteWrites(long session, int count, long first, int stride) {
    NewChunk[] chunks = new NewChunk[count];
    for (int i = 0; i < count; i++) {
      chunks[i] =
          fixture.writtenChunk(
              session,
              fixture.allocateChunks(ALICE, session, 1).getFirst(),
              first + (long) i * stride,
              1,
              3);
    }
    return fixture.commit(ALICE, session, fixture.stat("f"), chunks);
  }

  private static FileTarget in(InodeId directory, String name) {
    return new FileTarget(MetadataFixture.NAMESPACE, directory, List.of(new Name(name)));
  }

  /// Creates nested directories and returns the deepest.
  private InodeId nestDirectories(String top, int depth) {
    InodeId current = fixture.mkdir(ALICE, top, 0755).id();
    for (int i = 1; i < depth; i++) {
      current =
          new InodeId(
              fixture
                  .runOk(new MakeDirectory(fixture.tick(), ALICE, in(current, "d"), Mode.of(0755)))
                  .ids()
                  .get(0));
    }
    return current;
  }

  @Test
  void scatteredWritesReadEachExtentAboutOnce() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    long session = fixture.openSession(ALICE);
    fixture.runOk(oneByteWrites(session, 1_500, 0, 2));
    CommitFile scattered = oneByteWrites(session, 500, 0, 6);

    assertInstanceOf(Outcome.Done.class, runCountingReads(scattered));

    assertTrue(rows < 20_000, rows + " rows");
    fixture.runOk(scattered);
    assertEquals(
        1_500, fixture.store().scan(Extent.of(MetadataFixture.NAMESPACE, file.id()), 9_999).size());
  }

  @Test
  void scatteredWriteCostIsIndependentOfEarlierWritesInBatch() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    long session = fixture.openSession(ALICE);
    fixture.runOk(oneByteWrites(session, 1, 0, 1));
    splitIntoExtents(file, 50_000);
    Batch batch = new Batch(new CountingReader());

    for (CommitFile commit :
        List.of(oneByteWrites(session, 200, 0, 250), oneByteWrites(session, 200, 9, 250))) {
      Submission submission = new Submission(ALICE, Optional.empty(), commit);
      assertInstanceOf(Outcome.Done.class, batch.execute(submission));
    }

    assertTrue(rows < 400 * 60 && scans < 400 * 4, rows + " rows in " + scans + " scans");
  }

  /// Gives the file contiguous one-byte extents that all reference its first chunk.
  private void splitIntoExtents(Inode file, int extents) {
    Chunk chunk = fixture.store().all(Chunk.class).getFirst();
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < extents; i++) {
      changes.add(
          new Change.Put(new Extent(MetadataFixture.NAMESPACE, file.id(), i, chunk.id(), 0, 1)));
    }
    changes.add(new Change.Put(chunk.withLiveBytes(extents)));
    changes.add(new Change.Put(fixture.stat("f").withContent(0, extents, 0, 0)));
    fixture.store().commit(fixture.store().appliedIndex() + 1, changes);
  }

  @Test
  void offsetLookupSkipsPrecedingExtents() throws Exception {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    long session = fixture.openSession(ALICE);
    fixture.runOk(oneByteWrites(session, 1, 0, 1));
    splitIntoExtents(file, 50_000);

    assertInstanceOf(Outcome.Done.class, runCountingReads(oneByteWrites(session, 1, 40_000, 1)));
    OpenForRead read = new OpenForRead(ALICE, at("f"), 40_000, 1, 0);
    assertEquals(40_000, read.execute(new CountingReader()).extents().getFirst().offset());

    assertTrue(rows < 300, rows + " rows");
  }

  @Test
  void overwriteLimitAppliesToWholeCommit() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    long session = fixture.openSession(ALICE);
    fixture.runOk(oneByteWrites(session, 1, 0, 1));
    int each = FileContent.MAX_OVERWRITTEN / 2 + 1;
    splitIntoExtents(file, 2 * each);
    List<ChunkId> chunks = fixture.allocateChunks(ALICE, session, 2);
    NewChunk first = fixture.writtenChunk(session, chunks.get(0), 0, each, 3);
    NewChunk second = fixture.writtenChunk(session, chunks.get(1), each, each, 3);

    fixture.assertRejected(
        ErrorCode.FILE_TOO_LARGE, fixture.commit(ALICE, session, file, first, second));

    fixture.runOk(fixture.commit(ALICE, session, file, first));
    fixture.runOk(fixture.commit(ALICE, session, file, second));
  }

  @Test
  void feedWorkIsBoundedForManyDeepHardLinks() {
    fixture.createFile(ALICE, "f", 0644);
    for (int i = 0; i < 80; i++) {
      fixture.runOk(
          new MakeLink(fixture.tick(), ALICE, at("f"), in(nestDirectories("c" + i, 100), "f")));
    }

    assertInstanceOf(
        Outcome.Done.class, runCountingReads(new Truncate(fixture.tick(), ALICE, at("f"), 1)));

    assertTrue(rows < FeedWriter.MAX_DIRECTORIES + FeedWriter.MAX_DEPTH, rows + " rows");
  }

  @Test
  void concatenateLimitsTotalDepthOfSources() {
    fixture.createFile(ALICE, "f", 0644);
    InodeId bottom = nestDirectories("c", 400);
    List<FileTarget> sources = IntStream.range(0, 300).mapToObj(i -> in(bottom, "s" + i)).toList();
    CreateFile.Empty empty =
        new CreateFile.Empty(MetadataFixture.KEY, new AllocationRequest(0, 0, 0, List.of(), 0));
    sources.forEach(source ->
        fixture.runOk(new CreateFile(fixture.tick(), ALICE, source, Mode.of(0644), empty)));

    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, new Concatenate(fixture.tick(), ALICE, at("f"), sources));
    fixture.runOk(new Concatenate(fixture.tick(), ALICE, at("f"), sources.subList(0, 200)));
  }
}
