package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests creating a file and committing its data in one command.
class CreateWithDataTest {
  private static final long MTIME = 1_234_567;

  private final MetadataFixture fixture = new MetadataFixture();
  private long session;
  private long key;

  @BeforeEach
  void setUp() {
    session = fixture.openSession(ALICE);
    key = fixture.allocateFileKeys(ALICE, session, 1).getFirst();
  }

  private NewChunk chunk(int replicas) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    return fixture.writtenChunk(session, chunk, 0, 100, replicas);
  }

  private CreateFile create(Caller caller, long callerSession, String path, List<NewChunk> chunks) {
    return new CreateFile(
        fixture.tick(),
        caller,
        at(path),
        Mode.of(0640),
        new CreateFile.Content(
            callerSession, key, chunks, OptionalLong.of(MTIME), /* keepOpen= */ false));
  }

  private boolean keyExists() {
    return fixture.store().get(FileKey.key(NAMESPACE, key)).isPresent();
  }

  @Test
  void createSetsDataAndAttributesAtomically() {
    fixture.runOk(create(ALICE, session, "f", List.of(chunk(2))));
    Inode file = fixture.stat("f");
    assertEquals(100, file.size());
    assertEquals(2, file.version());
    assertEquals(0640, file.ownership().mode());
    assertEquals(MTIME, file.times().mtimeNanos());
    assertEquals(key, file.fileKey());
    assertEquals(1, fixture.store().scan(Extent.of(NAMESPACE, file.id()), 9).size());
  }

  @Test
  void emptyFileNeedsNoChunk() {
    fixture.runOk(create(ALICE, session, "f", List.of()));
    assertEquals(0, fixture.stat("f").size());
    assertEquals(1, fixture.stat("f").version());
  }

  @Test
  void fileKeyIsSingleUseAndBelongsToItsSession() {
    long other = fixture.openSession(BOB);
    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, create(BOB, other, "f", List.of()));
    fixture.assertRejected(ErrorCode.SESSION_LOST, create(BOB, session, "f", List.of()));
    fixture.runOk(create(ALICE, session, "f", List.of()));
    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, create(ALICE, session, "g", List.of()));
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, create(ALICE, session, "f", List.of()));
  }

  @Test
  void p1CreateFailsWithTooFewReplicas() {
    fixture.assertRejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, create(ALICE, session, "f", List.of(chunk(1))));
    // The failed attempt changed nothing, so the key is still usable.
    fixture.runOk(create(ALICE, session, "f", List.of(chunk(2))));
  }

  @Test
  void unusedKeysAreDeletedWithSession() {
    NewChunk unused = chunk(2);
    assertTrue(keyExists());
    fixture.runOk(new EndSession(ALICE, session, fixture.nowMillis()));
    assertFalse(keyExists());
    assertEquals(
        List.of(unused.chunk()),
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList());
  }

  @Test
  void usedKeyIsDeletedWithFile() {
    fixture.runOk(create(ALICE, session, "f", List.of(chunk(2))));
    fixture.runOk(new EndSession(ALICE, session, fixture.nowMillis()));
    assertTrue(keyExists());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    assertFalse(keyExists());
  }
}
