package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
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

/// Appending, joining and cloning.
class SharedContentTest {
  private final Scene fixture = new Scene();
  private long session;

  @BeforeEach
  void aSession() {
    session = fixture.session(ALICE);
  }

  private ChunkId write(Inode file, long offset, int length, CommitFile.WriteMode where) {
    ChunkId chunk = fixture.chunks(ALICE, session, 1).getFirst();
    NewChunk written = fixture.written(session, chunk, offset, length, 2);
    fixture.done(Scene.going(fixture.commit(ALICE, session, file, written), where));
    return chunk;
  }

  private ChunkId fileWith(String path, int length) {
    return write(fixture.file(ALICE, path, 0644), 0, length, CommitFile.WriteMode.OVERWRITE);
  }

  private List<Long> offsets(String path) {
    Inode inode = fixture.stat(path);
    return fixture.store().scan(Extent.of(inode.namespace(), inode.id()), 100).stream()
        .map(Extent::offset)
        .toList();
  }

  private CloneFile clone(Caller caller, String source, String target) {
    return new CloneFile(fixture.tick(), caller, at(source), at(target), Mode.of(0644), Scene.KEY);
  }

  private Concatenate join(Caller caller, String target, String... sources) {
    return new Concatenate(
        fixture.tick(), caller, at(target), List.of(sources).stream().map(Scene::at).toList());
  }

  private boolean lives(ChunkId chunk) {
    return fixture.store().get(Chunk.key(chunk)).isPresent();
  }

  @Test
  void appendedBytesStandOneBehindTheOther() {
    Inode file = fixture.file(ALICE, "log", 0644);
    write(file, 0, 10, CommitFile.WriteMode.APPEND);
    write(file, 0, 20, CommitFile.WriteMode.APPEND);
    write(file, 0, 30, CommitFile.WriteMode.APPEND);

    assertEquals(List.of(0L, 10L, 30L), offsets("log"));
    assertEquals(60, fixture.stat("log").size());
  }

  @Test
  void p6AChunkOfClonesDiesWithTheLastOfThem() {
    ChunkId chunk = fileWith("f", 100);
    fixture.done(clone(ALICE, "f", "g"));
    fixture.done(clone(ALICE, "g", "h"));

    assertEquals(300, fixture.store().get(Chunk.key(chunk)).orElseThrow().liveBytes());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("g"), 0));
    assertTrue(lives(chunk));
    assertEquals(100, fixture.stat("h").size());
    fixture.done(new Truncate(fixture.tick(), ALICE, at("h"), 40));
    assertTrue(lives(chunk));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("h")));
    assertFalse(lives(chunk));
    assertEquals(1, fixture.store().all(Garbage.class).size());
  }

  @Test
  void aCloneSealsUnderItsOwnKeyAndKeepsTheOldOneAlive() {
    fileWith("f", 100);
    long old = fixture.stat("f").fileKey();
    fixture.done(clone(ALICE, "f", "g"));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));

    assertTrue(fixture.stat("g").fileKey() != old);
    assertTrue(fixture.store().get(FileKey.key(Scene.NAMESPACE, old)).isPresent());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("g")));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }

  private CloneRange range(Caller caller, String source, long offset, int length, String target) {
    return new CloneRange(fixture.tick(), caller, at(source), offset, length, at(target), 50, 0);
  }

  @Test
  void p6AStretchIsSharedAndTakesThePlaceOfWhatWasThere() {
    Inode source = fixture.file(ALICE, "f", 0644);
    write(source, 0, 100, CommitFile.WriteMode.OVERWRITE);
    ChunkId middle = write(source, 100, 100, CommitFile.WriteMode.OVERWRITE);
    ChunkId over = fileWith("g", 100);

    fixture.done(range(ALICE, "f", 90, 70, "g"));

    assertEquals(List.of(0L, 50L, 60L), offsets("g"));
    assertEquals(120, fixture.stat("g").size());
    assertEquals(160, fixture.store().get(Chunk.key(middle)).orElseThrow().liveBytes());
    assertEquals(50, fixture.store().get(Chunk.key(over)).orElseThrow().liveBytes());
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    assertTrue(lives(middle));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("g")));
    assertFalse(lives(middle));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }

  @Test
  void aStretchMustBeThereAndBesideItself() {
    fileWith("f", 100);
    fixture.file(ALICE, "g", 0644);

    fixture.rejected(ErrorCode.INVALID_ARGUMENT, range(ALICE, "f", 90, 11, "g"));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, range(ALICE, "f", 0, 0, "g"));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, range(ALICE, "f", 1, 50, "f"));
    fixture.done(range(ALICE, "f", 0, 50, "f"));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, range(BOB, "f", 0, 10, "g"));
  }

  @Test
  void joiningMovesExtentsAndRemovesTheSources() {
    fileWith("a", 10);
    ChunkId second = fileWith("b", 20);
    fileWith("c", 30);
    fixture.done(new Truncate(fixture.tick(), ALICE, at("b"), 25));
    fixture.done(join(ALICE, "a", "b", "c"));

    assertEquals(List.of(0L, 10L, 35L), offsets("a"));
    assertEquals(65, fixture.stat("a").size());
    assertFalse(fixture.exists("b"));
    assertTrue(lives(second));
    assertEquals(List.of(), fixture.store().all(Garbage.class));
    assertEquals(1, fixture.stat("").children());
  }

  @Test
  void whatCannotBeJoinedStaysWhole() {
    fileWith("a", 10);
    fileWith("b", 10);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("b"), at("b2")));
    fixture.directory(ALICE, "d", 0755);

    fixture.rejected(ErrorCode.INVALID_ARGUMENT, join(ALICE, "a", "a"));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, join(ALICE, "a", "b"));
    fixture.rejected(ErrorCode.IS_A_DIRECTORY, join(ALICE, "a", "d"));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, join(ALICE, "a"));
    fileWith("e", 10);
    fixture.rejected(ErrorCode.NOT_FOUND, join(ALICE, "a", "e", "e"));
    assertTrue(fixture.exists("e"));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, join(BOB, "a", "e"));
  }

  @Test
  void p5WhoMayNotReadMayNotClone() {
    fileWith("f", 10);
    fixture.file(ALICE, "closed", 0600);

    fixture.rejected(ErrorCode.PERMISSION_DENIED, clone(BOB, "closed", "mine"));
    fixture.done(clone(BOB, "f", "mine"));
    assertEquals(1001, fixture.stat("mine").ownership().uid());
  }

  private CloneTree cloneTree(Caller caller, String source, String target) {
    return new CloneTree(
        fixture.tick(),
        caller,
        at(source),
        at(target),
        022,
        /* keepTimes= */ true,
        () -> Scene.KEY);
  }

  @Test
  void aClonedTreeHasEverythingAndBelongsToTheCaller() {
    fixture.directory(ALICE, "d", 0777);
    fixture.directory(ALICE, "d/closed", 0755);
    ChunkId chunk = fileWith("d/closed/f", 700);
    OptionalInt same = OptionalInt.empty();
    OptionalLong never = OptionalLong.empty();
    AttributeChange close =
        new AttributeChange(OptionalInt.of(0555), same, same, never, never, false, false);
    fixture.done(new SetAttributes(fixture.tick(), ALICE, at("d/closed"), close));
    long dated = fixture.stat("d/closed").times().mtimeNanos();
    Outcome.Done done = fixture.done(cloneTree(BOB, "d", "e"));
    assertEquals(List.of(1L, 2L, 0L, 700L), done.ids().subList(2, 6));
    assertEquals(1_400, fixture.store().get(Chunk.key(chunk)).orElseThrow().liveBytes());
    Inode copy = fixture.stat("e/closed");
    assertEquals(0555, copy.ownership().mode());
    assertEquals(BOB.uid(), copy.ownership().uid());
    assertEquals(dated, copy.times().mtimeNanos());
    assertEquals(0755, fixture.stat("e").ownership().mode(), "the umask has its say");
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("d"), /* forGood= */ true));
    assertEquals(700, fixture.stat("e/closed/f").size());
    assertTrue(lives(chunk));
  }

  @Test
  void aTreeIsClonedWholeOrNotAtAll() {
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "d/below", 0755);
    fileWith("d/seen", 5);
    fixture.file(ALICE, "d/secret", 0600);
    fixture.rejected(ErrorCode.PERMISSION_DENIED, cloneTree(BOB, "d", "e"));
    fixture.rejected(ErrorCode.NOT_FOUND, new DeleteTree(fixture.tick(), BOB, at("e")));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, cloneTree(ALICE, "d", "d/below/e"));
    fixture.rejected(ErrorCode.ALREADY_EXISTS, cloneTree(ALICE, "d", "d"));
    fixture.rejected(ErrorCode.NOT_A_DIRECTORY, cloneTree(ALICE, "d/seen", "e"));
    for (int i = 0; i < TreeCopy.MAX_COPIED; i++) {
      fixture.file(ALICE, "d/below/" + i, 0644);
    }
    fixture.rejected(ErrorCode.FILE_TOO_LARGE, cloneTree(ALICE, "d", "e"));
    fixture.rejected(ErrorCode.FILE_TOO_LARGE, cloneTree(ALICE, "d/below", "e"));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("d/below/7")));
    fixture.done(cloneTree(ALICE, "d/below", "e"));
    assertEquals(TreeCopy.MAX_COPIED - 1, fixture.stat("e").children());
  }
}
