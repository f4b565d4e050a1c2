package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A file that somebody has open outlives its last name.
class OpenUnlinkedTest {
  private static final int ROWS = 100;

  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);
  private final Set<InodeId> open = new HashSet<>();
  private final Map<InodeId, Long> opened = new HashMap<>();

  @BeforeEach
  void hold() {
    fixture.holds(
        new OpenFileLeases() {
          @Override
          public long ttlMillis() {
            return 7_000;
          }

          @Override
          public boolean isLeased(int namespace, InodeId inode) {
            return namespace == NAMESPACE && open.contains(inode);
          }

          @Override
          public void recordOpen(int namespace, InodeId inode, long holder) {
            opened.put(inode, holder);
          }
        });
  }

  /// A file of one chunk.
  private Inode file(String path) {
    Inode file = fixture.file(ALICE, path, 0644);
    write(file, 0);
    return fixture.stat(path);
  }

  private void write(Inode file, long offset) {
    NewChunk chunk =
        fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), offset, 10, 3);
    fixture.done(fixture.commit(ALICE, session, file, chunk));
  }

  private Inode row(Inode file) {
    return fixture.store().get(Inode.key(NAMESPACE, file.id())).orElseThrow();
  }

  private void unlink(String path) {
    fixture.done(new Unlink(fixture.tick(), ALICE, at(path)));
  }

  private static FileTarget number(Inode file) {
    return new FileTarget(NAMESPACE, file.id(), List.of());
  }

  private long purge() {
    return fixture
        .done(new PurgeStep(fixture.tick(), ROWS, PurgeStep.Start.BEGINNING))
        .ids()
        .get(0);
  }

  private void assertNothingLeft() {
    assertEquals(1, fixture.store().all(Inode.class).size());
    assertEquals(List.of(), fixture.store().all(Extent.class));
    assertEquals(List.of(), fixture.store().all(Chunk.class));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    Counter live =
        fixture.store().get(Counter.key(Counter.Kind.INODES_LIVE, NAMESPACE)).orElseThrow();
    assertEquals(1, live.value());
  }

  @Test
  void anOpenFileIsWrittenCutAndReadAfterItsLastNameIsGone() throws RejectedException {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");
    assertFalse(fixture.exists("f"));
    assertEquals(0, row(file).links());

    write(file, 10);
    assertEquals(20, row(file).size());
    fixture.done(new Truncate(fixture.tick(), ALICE, number(file), 15));
    OpenForRead read = new OpenForRead(ALICE, number(file), 0, 10, 0);
    OpenForRead.Content content = read.execute(fixture.store());
    assertEquals(15, content.inode().size());
    assertEquals(2, content.extents().size());
    assertEquals(0, row(file).links());
  }

  @Test
  void nobodyGetsItANameAgainNorReadsItByANumber() {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");

    fixture.rejected(
        ErrorCode.NOT_FOUND, new MakeLink(fixture.tick(), ALICE, number(file), at("again")));
    OpenForRead bobs = new OpenForRead(BOB, number(file), 0, 10, 0);
    RejectedException refused =
        assertThrows(RejectedException.class, () -> bobs.execute(fixture.store()));
    assertEquals(ErrorCode.PERMISSION_DENIED, refused.code());
  }

  private static FileTarget opened(Inode file, FileTarget.OpenProof opened) {
    return new FileTarget(NAMESPACE, file.id(), List.of(), false, opened);
  }

  @Test
  void whoHasItOpenReachesItByItsNumber() throws RejectedException {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");

    FileTarget held = opened(file, FileTarget.OpenProof.LEASED);
    assertEquals(0, new Lookup(BOB, held).execute(fixture.store()).links());
    assertEquals(10, new OpenForRead(BOB, held, 0, 10, 0).execute(fixture.store()).inode().size());
    rejectedQuery(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, number(file), 0, 10, 0));
    fixture.rejected(
        ErrorCode.NOT_PERMITTED, new SetAttributes(fixture.tick(), BOB, held, mode(0777)));
    fixture.done(new SetAttributes(fixture.tick(), ALICE, held, mode(0600)));
    rejectedQuery(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, held, 0, 10, 0));
  }

  @Test
  void contentBehindAClosedDoorIsReadUntilTheHandleExpires() throws RejectedException {
    fixture.directory(ALICE, "closed", 0700);
    Inode file = file("closed/f");
    OpenForRead held = new OpenForRead(BOB, opened(file, FileTarget.OpenProof.LEASED), 0, 10, 0);
    rejectedQuery(ErrorCode.CAPABILITY_REFUSED, held);
    OpenForRead lately = new OpenForRead(BOB, opened(file, FileTarget.OpenProof.RECENT), 0, 10, 0);
    assertEquals(10, lately.execute(fixture.store()).inode().size());
  }

  @Test
  void whoHasItOpenForWritingCutsItWhateverItsModeIsNow() {
    Inode file = fixture.file(ALICE, "f", 0666);
    long bobs = fixture.session(BOB);
    FileTarget held = opened(file, FileTarget.OpenProof.LEASED_FOR_WRITE);
    FileTarget read = opened(file, FileTarget.OpenProof.RECENT);
    AllocationRequest none = new AllocationRequest(bobs, 0, 1, List.of(), 0);
    fixture.done(new OpenForWrite(fixture.tick(), BOB, at("f"), Scene.KEY, none));
    fixture.done(new SetAttributes(fixture.tick(), ALICE, at("f"), mode(0400)));

    fixture.done(new Truncate(fixture.tick(), BOB, held, 5, bobs));
    fixture.done(new Truncate(fixture.tick(), ALICE, held, 6, session));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), BOB, held, 5));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), ALICE, at("f"), 5));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), BOB, read, 5, bobs));
    fixture.rejected(
        ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), ALICE, read, 5, session));
  }

  private static AttributeChange mode(int mode) {
    return new AttributeChange(
        OptionalInt.of(mode),
        OptionalInt.empty(),
        OptionalInt.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        false,
        false);
  }

  private void rejectedQuery(ErrorCode expected, OpenForRead query) {
    RejectedException refused =
        assertThrows(RejectedException.class, () -> query.execute(fixture.store()));
    assertEquals(expected, refused.code());
  }

  @Test
  void itIsPurgedWhenNobodyHasItOpen() {
    Inode file = file("f");
    Inode other = file("g");
    open.add(file.id());
    open.add(other.id());
    unlink("f");
    unlink("g");
    assertEquals(0, purge());
    assertEquals(2, fixture.store().all(DetachedInode.class).size());

    open.remove(other.id()); // which stands behind one that is held
    assertEquals(0, purge());
    assertEquals(1, fixture.store().all(DetachedInode.class).size());
    assertEquals(1, fixture.store().all(Garbage.class).size());
    assertEquals(1, row(file).version() - 1);

    open.clear();
    assertEquals(0, purge());
    assertNothingLeft();
    assertEquals(2, fixture.store().all(Garbage.class).size());
  }

  @Test
  void whatIsReplacedByARenameStaysLikewise() {
    Inode file = file("f");
    Inode fresh = file("fresh");
    open.add(file.id());
    fixture.done(
        new Rename(fixture.tick(), ALICE, at("fresh"), at("f"), Rename.RenameMode.REPLACE));

    assertEquals(fresh.id(), fixture.stat("f").id());
    write(file, 10);
    assertEquals(20, row(file).size());
    assertEquals(10, fixture.stat("f").size());
  }

  @Test
  void onceItsPurgeHasBegunNothingIsWrittenToIt() {
    Inode file = fixture.file(ALICE, "long", 0644);
    for (int i = 0; i < 2 * ROWS; i++) {
      write(file, 10L * i);
    }
    open.add(file.id());
    unlink("long");
    open.clear();
    assertEquals(1, purge());

    open.add(file.id()); // by somebody who was away for too long
    NewChunk late = fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), 0, 10, 3);
    fixture.rejected(ErrorCode.STALE, fixture.commit(ALICE, session, file, late));
    fixture.rejected(ErrorCode.STALE, new Truncate(fixture.tick(), ALICE, number(file), 5));
    open.clear();
    while (purge() != 0) {
      assertEquals(1, fixture.store().all(DetachedInode.class).size());
    }
    assertNothingLeft();
  }

  @Test
  void whatNobodyHasOpenGoesAtOnce() {
    Inode file = file("f");
    unlink("f");

    assertNothingLeft();
    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    assertEquals(fixture.nowMillis() + 7_000, garbage.notBeforeMillis());
    fixture.rejected(ErrorCode.STALE, new Truncate(fixture.tick(), ALICE, number(file), 5));
  }

  @Test
  void anOpenForWritingIsHeldFromItsVeryCommand() {
    Inode made = fixture.file(ALICE, "f", 0666);
    assertEquals(0L, opened.remove(made.id()));

    long bobs = fixture.session(BOB);
    AllocationRequest demand = new AllocationRequest(bobs, 1, 1, List.of(), 0);
    fixture.done(new OpenForWrite(fixture.tick(), BOB, at("f"), Scene.KEY, demand));

    assertEquals(bobs, opened.get(made.id()));
  }
}
