package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.NewChunk.ExtentMapping;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests new chunks whose bytes map to several ranges of a file.
class ExtentMappingTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final Inode file = fixture.createFile(ALICE, "f", 0644);

  private NewChunk chunk(long offset, int length, int replicas) {
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).get(0);
    return fixture.writtenChunk(session, id, offset, length, replicas);
  }

  private List<String> extents() {
    return fixture.store().all(Extent.class).stream()
        .map(e -> e.offset() + "+" + e.length() + "@" + e.chunk().low() + ":" + e.chunkOffset())
        .toList();
  }

  @Test
  void chunkIsLiveUntilAllMappedRangesAreOverwritten() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    NewChunk scattered =
        chunk(50, 30, 3)
            .withMappings(List.of(new ExtentMapping(10, 200), new ExtentMapping(25, 0)));
    fixture.runOk(fixture.commit(ALICE, session, file, scattered, chunk(60, 40, 3)));

    assertEquals(
        List.of("0+5@2:25", "5+45@1:5", "50+10@2:0", "60+40@3:0", "200+15@2:10"), extents());
    assertEquals(215, fixture.stat("f").size());
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    assertEquals(15, fixture.store().all(Chunk.class).get(0).liveBytes());
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(200, 15, 3)));
    assertEquals(3, fixture.store().all(Garbage.class).size());
  }

  @Test
  void invalidMappingsAreRejected() {
    NewChunk chunk = chunk(0, 3_000, 3);
    List<ExtentMapping> many =
        IntStream.rangeClosed(1, CommitFile.MAX_CHUNKS)
            .mapToObj(i -> new ExtentMapping(i, 2L * i))
            .toList();
    for (List<ExtentMapping> bad :
        List.of(
            List.of(new ExtentMapping(0, 5_000)),
            List.of(new ExtentMapping(-1, 5_000)),
            List.of(new ExtentMapping(Integer.MIN_VALUE, 5_000)),
            List.of(new ExtentMapping(3_000, 5_000)),
            List.of(new ExtentMapping(3_001, 5_000)),
            List.of(new ExtentMapping(20, 5_000), new ExtentMapping(10, 9_000)),
            List.of(new ExtentMapping(20, 5_000), new ExtentMapping(20, 9_000)),
            List.of(new ExtentMapping(20, 19)),
            many)) {
      fixture.assertRejected(
          ErrorCode.INVALID_ARGUMENT,
          fixture.commit(ALICE, session, file, chunk.withMappings(bad)));
    }
    NewChunk outOfRange = chunk.withMappings(List.of(new ExtentMapping(1, Long.MAX_VALUE)));
    fixture.assertRejected(
        ErrorCode.FILE_TOO_LARGE, fixture.commit(ALICE, session, file, outOfRange));
    fixture.runOk(
        fixture.commit(ALICE, session, file, chunk.withMappings(many.subList(1, many.size()))));
  }
}
