package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Files that get their name with their content.
class CreateWithContentTest {
  private static final long MTIME = 1_234_567;

  private final Scene fixture = new Scene();
  private long session;
  private long key;

  @BeforeEach
  void aSessionWithAKey() {
    session = fixture.session(ALICE);
    key = fixture.fileKeys(ALICE, session, 1).getFirst();
  }

  private NewChunk chunk(int replicas) {
    ChunkId chunk = fixture.chunks(ALICE, session, 1).getFirst();
    return fixture.written(session, chunk, 0, 100, replicas);
  }

  private CreateFile create(Caller caller, long ownSession, String path, List<NewChunk> chunks) {
    return new CreateFile(
        fixture.tick(),
        caller,
        at(path),
        Mode.of(0640),
        new CreateFile.Content(ownSession, key, chunks, MTIME));
  }

  private boolean keyLives() {
    return fixture.store().get(FileKey.key(NAMESPACE, key)).isPresent();
  }

  @Test
  void nameContentAndTimeComeTogether() {
    fixture.done(create(ALICE, session, "f", List.of(chunk(2))));
    Inode file = fixture.stat("f");
    assertEquals(100, file.size());
    assertEquals(2, file.version());
    assertEquals(0640, file.ownership().mode());
    assertEquals(MTIME, file.times().mtimeNanos());
    assertEquals(key, file.fileKey());
    assertEquals(1, fixture.store().scan(Extent.of(NAMESPACE, file.id()), 9).size());
  }

  @Test
  void anEmptyFileNeedsNoChunk() {
    fixture.done(create(ALICE, session, "f", List.of()));
    assertEquals(0, fixture.stat("f").size());
    assertEquals(1, fixture.stat("f").version());
  }

  @Test
  void aKeyMakesOneFileOfItsOwnSession() {
    long other = fixture.session(BOB);
    fixture.rejected(ErrorCode.NOT_ALLOCATED, create(BOB, other, "f", List.of()));
    fixture.rejected(ErrorCode.SESSION_LOST, create(BOB, session, "f", List.of()));
    fixture.done(create(ALICE, session, "f", List.of()));
    fixture.rejected(ErrorCode.NOT_ALLOCATED, create(ALICE, session, "g", List.of()));
    fixture.rejected(ErrorCode.ALREADY_EXISTS, create(ALICE, session, "f", List.of()));
  }

  @Test
  void p1WithoutEnoughCopiesThereIsNoFile() {
    fixture.rejected(ErrorCode.NOT_ENOUGH_REPLICAS, create(ALICE, session, "f", List.of(chunk(1))));
    // Nothing of the attempt is left: the same key still makes the file.
    fixture.done(create(ALICE, session, "f", List.of(chunk(2))));
  }

  @Test
  void keysThatWereNotUsedGoWithTheSession() {
    NewChunk unused = chunk(2);
    assertTrue(keyLives());
    fixture.done(new EndSession(ALICE, session, fixture.nowMillis()));
    assertFalse(keyLives());
    assertEquals(
        List.of(unused.chunk()),
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList());
  }

  @Test
  void aUsedKeyStaysWithItsFile() {
    fixture.done(create(ALICE, session, "f", List.of(chunk(2))));
    fixture.done(new EndSession(ALICE, session, fixture.nowMillis()));
    assertTrue(keyLives());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    assertFalse(keyLives());
  }
}
