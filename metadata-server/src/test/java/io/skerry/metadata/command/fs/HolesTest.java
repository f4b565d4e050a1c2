package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Inode;
import io.skerry.proto.types.ChunkId;
import org.junit.jupiter.api.Test;

/// The count of a file's holes. That every command keeps it exact, the simulation shows.
class HolesTest {
  private static final String PATH = "/file";

  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);
  private final Inode file = fixture.file(ALICE, PATH, 0644);

  private void write(long offset, int length) {
    ChunkId chunk = fixture.chunks(ALICE, session, 1).getFirst();
    fixture.done(
        fixture.commit(ALICE, session, file, fixture.written(session, chunk, offset, length, 2)));
  }

  private long holes() {
    return fixture.stat(PATH).extras().holeBytes();
  }

  @Test
  void gapsArePunchedFilledAndCutOff() {
    write(1_000, 100);
    assertEquals(1_000, holes());
    write(950, 100);
    assertEquals(950, holes());
    fixture.done(new PunchHole(fixture.tick(), ALICE, at(PATH), 900, 60));
    assertEquals(960, holes());
    fixture.done(new Truncate(fixture.tick(), ALICE, at(PATH), 500));
    assertEquals(500, holes());
  }
}
