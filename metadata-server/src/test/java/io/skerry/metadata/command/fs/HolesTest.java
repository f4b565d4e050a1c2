package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.ChunkId;
import org.junit.jupiter.api.Test;

/// Tests the count of hole bytes in a file. The simulation checks that every command keeps it
/// exact.
class HolesTest {
  private static final String PATH = "/file";

  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final Inode file = fixture.createFile(ALICE, PATH, 0644);

  private void write(long offset, int length) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(
            ALICE, session, file, fixture.writtenChunk(session, chunk, offset, length, 2)));
  }

  private long holes() {
    return fixture.stat(PATH).extras().holeBytes();
  }

  @Test
  void holeBytesTrackWritePunchAndTruncate() {
    write(1_000, 100);
    assertEquals(1_000, holes());
    write(950, 100);
    assertEquals(950, holes());
    fixture.runOk(new PunchHole(fixture.tick(), ALICE, at(PATH), 900, 60, 0, /* extend= */ false));
    assertEquals(960, holes());
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at(PATH), 500));
    assertEquals(500, holes());
  }
}
