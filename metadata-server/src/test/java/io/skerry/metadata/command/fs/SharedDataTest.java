package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests append, concatenate and clone.
class SharedDataTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private long session;

  @BeforeEach
  void setUp() {
    session = fixture.openSession(ALICE);
  }

  private ChunkId write(Inode file, long offset, int length, CommitFile.WriteMode writeMode) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    NewChunk written = fixture.writtenChunk(session, chunk, offset, length, 2);
    fixture.runOk(
        MetadataFixture.withWriteMode(fixture.commit(ALICE, session, file, written), writeMode));
    return chunk;
  }

  private ChunkId fileWith(String path, int length) {
    return write(fixture.createFile(ALICE, path, 0644), 0, length, CommitFile.WriteMode.OVERWRITE);
  }

  private List<Long> offsets(String path) {
    Inode inode = fixture.stat(path);
    return fixture.store().scan(Extent.of(inode.namespace(), inode.id()), 100).stream()
        .map(Extent::offset)
        .toList();
  }

  private CloneFile clone(Caller caller, String source, String target) {
    return new CloneFile(
        fixture.tick(), caller, at(source), at(target), Mode.of(0644), MetadataFixture.KEY);
  }

  private Concatenate concatenate(Caller caller, String target, String... sources) {
    return new Concatenate(
        fixture.tick(),
        caller,
        at(target),
        List.of(sources).stream().map(MetadataFixture::at).toList());
  }

  private boolean exists(ChunkId chunk) {
    return fixture.store().get(Chunk.key(chunk)).isPresent();
  }

  @Test
  void appendsAreContiguous() {
    Inode file = fixture.createFile(ALICE, "log", 0644);
    write(file, 0, 10, CommitFile.WriteMode.APPEND);
    write(file, 0, 20, CommitFile.WriteMode.APPEND);
    write(file, 0, 30, CommitFile.WriteMode.APPEND);

    assertEquals(List.of(0L, 10L, 30L), offsets("log"));
    assertEquals(60, fixture.stat("log").size());
  }

  @Test
  void p6SharedChunkIsDeletedWithLastClone() {
    ChunkId chunk = fileWith("f", 100);
    fixture.runOk(clone(ALICE, "f", "g"));
    fixture.runOk(clone(ALICE, "g", "h"));

    assertEquals(300, fixture.store().get(Chunk.key(chunk)).orElseThrow().liveBytes());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("g"), 0));
    assertTrue(exists(chunk));
    assertEquals(100, fixture.stat("h").size());
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("h"), 40));
    assertTrue(exists(chunk));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("h")));
    assertFalse(exists(chunk));
    assertEquals(1, fixture.store().all(Garbage.class).size());
  }

  @Test
  void cloneGetsNewKeyAndRetainsSourceKey() {
    fileWith("f", 100);
    long old = fixture.stat("f").fileKey();
    fixture.runOk(clone(ALICE, "f", "g"));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));

    assertTrue(fixture.stat("g").fileKey() != old);
    assertTrue(fixture.store().get(FileKey.key(MetadataFixture.NAMESPACE, old)).isPresent());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("g")));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }

  private CloneRange cloneRange(
      Caller caller, String source, long offset, int length, String target) {
    return new CloneRange(fixture.tick(), caller, at(source), offset, length, at(target), 50, 0);
  }

  @Test
  void p6ClonedRangeSharesChunksAndOverwritesTarget() {
    Inode source = fixture.createFile(ALICE, "f", 0644);
    write(source, 0, 100, CommitFile.WriteMode.OVERWRITE);
    ChunkId middle = write(source, 100, 100, CommitFile.WriteMode.OVERWRITE);
    ChunkId overwritten = fileWith("g", 100);

    fixture.runOk(cloneRange(ALICE, "f", 90, 70, "g"));

    assertEquals(List.of(0L, 50L, 60L), offsets("g"));
    assertEquals(120, fixture.stat("g").size());
    assertEquals(160, fixture.store().get(Chunk.key(middle)).orElseThrow().liveBytes());
    assertEquals(50, fixture.store().get(Chunk.key(overwritten)).orElseThrow().liveBytes());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    assertTrue(exists(middle));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("g")));
    assertFalse(exists(middle));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }

  @Test
  void clonedRangeMustExistAndNotOverlapTarget() {
    fileWith("f", 100);
    fixture.createFile(ALICE, "g", 0644);

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, cloneRange(ALICE, "f", 90, 11, "g"));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, cloneRange(ALICE, "f", 0, 0, "g"));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, cloneRange(ALICE, "f", 1, 50, "f"));
    fixture.runOk(cloneRange(ALICE, "f", 0, 50, "f"));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, cloneRange(BOB, "f", 0, 10, "g"));
  }

  @Test
  void concatenateMovesExtentsAndRemovesSources() {
    fileWith("a", 10);
    ChunkId second = fileWith("b", 20);
    fileWith("c", 30);
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("b"), 25));
    fixture.runOk(concatenate(ALICE, "a", "b", "c"));

    assertEquals(List.of(0L, 10L, 35L), offsets("a"));
    assertEquals(65, fixture.stat("a").size());
    assertFalse(fixture.exists("b"));
    assertTrue(exists(second));
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    assertEquals(1, fixture.stat("").children());
  }

  @Test
  void rejectedConcatenateChangesNothing() {
    fileWith("a", 10);
    fileWith("b", 10);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("b"), at("b2")));
    fixture.mkdir(ALICE, "d", 0755);

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, concatenate(ALICE, "a", "a"));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, concatenate(ALICE, "a", "b"));
    fixture.assertRejected(ErrorCode.IS_A_DIRECTORY, concatenate(ALICE, "a", "d"));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, concatenate(ALICE, "a"));
    fileWith("e", 10);
    fixture.assertRejected(ErrorCode.NOT_FOUND, concatenate(ALICE, "a", "e", "e"));
    assertTrue(fixture.exists("e"));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, concatenate(BOB, "a", "e"));
  }

  @Test
  void p5CloneRequiresReadPermission() {
    fileWith("f", 10);
    fixture.createFile(ALICE, "closed", 0600);

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, clone(BOB, "closed", "mine"));
    fixture.runOk(clone(BOB, "f", "mine"));
    assertEquals(1001, fixture.stat("mine").ownership().uid());
  }

  private CloneTree cloneTree(Caller caller, String source, String target) {
    return new CloneTree(
        fixture.tick(),
        caller,
        at(source),
        at(target),
        022,
        /* exact= */ true,
        () -> MetadataFixture.KEY);
  }

  @Test
  void clonedTreeIsCompleteAndOwnedByCaller() {
    fixture.mkdir(ALICE, "d", 0777);
    fixture.mkdir(ALICE, "d/closed", 0755);
    ChunkId chunk = fileWith("d/closed/f", 700);
    OptionalInt unchanged = OptionalInt.empty();
    OptionalLong noTime = OptionalLong.empty();
    AttributeChange readOnly =
        new AttributeChange(
            OptionalInt.of(0555), unchanged, unchanged, noTime, noTime, false, false);
    fixture.runOk(new SetAttributes(fixture.tick(), ALICE, at("d/closed"), readOnly));
    long mtime = fixture.stat("d/closed").times().mtimeNanos();
    Outcome.Done done = fixture.runOk(cloneTree(BOB, "d", "e"));
    assertEquals(List.of(1L, 2L, 0L, 700L), done.ids().subList(2, 6));
    assertEquals(1_400, fixture.store().get(Chunk.key(chunk)).orElseThrow().liveBytes());
    Inode copy = fixture.stat("e/closed");
    assertEquals(0555, copy.ownership().mode());
    assertEquals(BOB.uid(), copy.ownership().uid());
    assertEquals(mtime, copy.times().mtimeNanos());
    assertEquals(0755, fixture.stat("e").ownership().mode(), "the umask applies");
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d"), /* skipTrash= */ true));
    assertEquals(700, fixture.stat("e/closed/f").size());
    assertTrue(exists(chunk));
  }

  @Test
  void treeCloneIsAtomic() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/below", 0755);
    fileWith("d/seen", 5);
    fixture.createFile(ALICE, "d/secret", 0600);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, cloneTree(BOB, "d", "e"));
    fixture.assertRejected(ErrorCode.NOT_FOUND, new DeleteTree(fixture.tick(), BOB, at("e")));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, cloneTree(ALICE, "d", "d/below/e"));
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, cloneTree(ALICE, "d", "d"));
    fixture.assertRejected(ErrorCode.NOT_A_DIRECTORY, cloneTree(ALICE, "d/seen", "e"));
    for (int i = 0; i < TreeCopy.MAX_COPIED; i++) {
      fixture.createFile(ALICE, "d/below/" + i, 0644);
    }
    fixture.assertRejected(ErrorCode.FILE_TOO_LARGE, cloneTree(ALICE, "d", "e"));
    fixture.assertRejected(ErrorCode.FILE_TOO_LARGE, cloneTree(ALICE, "d/below", "e"));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("d/below/7")));
    fixture.runOk(cloneTree(ALICE, "d/below", "e"));
    assertEquals(TreeCopy.MAX_COPIED - 1, fixture.stat("e").children());
  }
}
