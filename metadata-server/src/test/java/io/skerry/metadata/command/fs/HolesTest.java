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

  private final Scene scene = new Scene();
  private final long session = scene.session(ALICE);
  private final Inode file = scene.file(ALICE, PATH, 0644);

  private void write(long offset, int length) {
    ChunkId chunk = scene.chunks(ALICE, session, 1).getFirst();
    scene.done(
        scene.commit(ALICE, session, file, scene.written(session, chunk, offset, length, 2)));
  }

  private long holes() {
    return scene.stat(PATH).extras().holeBytes();
  }

  @Test
  void gapsArePunchedFilledAndCutOff() {
    write(1_000, 100);
    assertEquals(1_000, holes());
    write(950, 100);
    assertEquals(950, holes());
    scene.done(new PunchHole(scene.tick(), ALICE, at(PATH), 900, 60));
    assertEquals(960, holes());
    scene.done(new Truncate(scene.tick(), ALICE, at(PATH), 500));
    assertEquals(500, holes());
  }
}
