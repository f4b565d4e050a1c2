package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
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

/// Tests that an open file stays usable after its last link is removed.
class OpenUnlinkedTest {
  private static final int ROWS = 100;

  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final Set<InodeId> open = new HashSet<>();
  private final Map<InodeId, Long> opened = new HashMap<>();

  @BeforeEach
  void installLeases() {
    fixture.setLeases(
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

  /// Creates a file with one chunk.
  private Inode file(String path) {
    Inode file = fixture.createFile(ALICE, path, 0644);
    write(file, 0);
    return fixture.stat(path);
  }

  private void write(Inode file, long offset) {
    NewChunk chunk =
        fixture.writtenChunk(
            session, fixture.allocateChunks(ALICE, session, 1).get(0), offset, 10, 3);
    fixture.runOk(fixture.commit(ALICE, session, file, chunk));
  }

  private Inode row(Inode file) {
    return fixture.store().get(Inode.key(NAMESPACE, file.id())).orElseThrow();
  }

  private void unlink(String path) {
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at(path)));
  }

  private static FileTarget byId(Inode file) {
    return new FileTarget(NAMESPACE, file.id(), List.of());
  }

  private long purge() {
    return fixture
        .runOk(new PurgeStep(fixture.tick(), ROWS, PurgeStep.Start.BEGINNING))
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
  void unlinkedOpenFileSupportsWriteTruncateAndRead() throws RejectedException {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");
    assertFalse(fixture.exists("f"));
    assertEquals(0, row(file).links());

    write(file, 10);
    assertEquals(20, row(file).size());
    fixture.runOk(new Truncate(fixture.tick(), ALICE, byId(file), 15));
    OpenForRead read = new OpenForRead(ALICE, byId(file), 0, 10, 0);
    OpenForRead.Content content = read.execute(fixture.store());
    assertEquals(15, content.inode().size());
    assertEquals(2, content.extents().size());
    assertEquals(0, row(file).links());
  }

  @Test
  void unlinkedFileCannotBeRelinkedOrReadByIdWithoutLease() {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");

    fixture.assertRejected(
        ErrorCode.NOT_FOUND, new MakeLink(fixture.tick(), ALICE, byId(file), at("again")));
    OpenForRead bobRead = new OpenForRead(BOB, byId(file), 0, 10, 0);
    RejectedException error =
        assertThrows(RejectedException.class, () -> bobRead.execute(fixture.store()));
    assertEquals(ErrorCode.PERMISSION_DENIED, error.code());
  }

  private static FileTarget withProof(Inode file, FileTarget.OpenProof proof) {
    return new FileTarget(NAMESPACE, file.id(), List.of(), false, proof);
  }

  @Test
  void leaseAllowsAccessByInodeId() throws RejectedException {
    Inode file = file("f");
    open.add(file.id());
    unlink("f");

    FileTarget leased = withProof(file, FileTarget.OpenProof.LEASED);
    assertEquals(0, new Lookup(BOB, leased).execute(fixture.store()).links());
    assertEquals(
        10, new OpenForRead(BOB, leased, 0, 10, 0).execute(fixture.store()).inode().size());
    assertQueryRejected(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, byId(file), 0, 10, 0));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new SetAttributes(fixture.tick(), BOB, leased, mode(0777)));
    fixture.runOk(new SetAttributes(fixture.tick(), ALICE, leased, mode(0600)));
    assertQueryRejected(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, leased, 0, 10, 0));
  }

  @Test
  void fileInInaccessibleDirectoryIsReadableUntilHandleExpires() throws RejectedException {
    fixture.mkdir(ALICE, "closed", 0700);
    Inode file = file("closed/f");
    OpenForRead leased =
        new OpenForRead(BOB, withProof(file, FileTarget.OpenProof.LEASED), 0, 10, 0);
    assertQueryRejected(ErrorCode.CAPABILITY_REFUSED, leased);
    OpenForRead recent =
        new OpenForRead(BOB, withProof(file, FileTarget.OpenProof.RECENT), 0, 10, 0);
    assertEquals(10, recent.execute(fixture.store()).inode().size());
  }

  @Test
  void writeHandleAllowsTruncateRegardlessOfMode() {
    Inode file = fixture.createFile(ALICE, "f", 0666);
    long bobSession = fixture.openSession(BOB);
    FileTarget leased = withProof(file, FileTarget.OpenProof.LEASED_FOR_WRITE);
    FileTarget read = withProof(file, FileTarget.OpenProof.RECENT);
    AllocationRequest none = new AllocationRequest(bobSession, 0, 1, List.of(), 0);
    fixture.runOk(new OpenForWrite(fixture.tick(), BOB, at("f"), MetadataFixture.KEY, none));
    fixture.runOk(new SetAttributes(fixture.tick(), ALICE, at("f"), mode(0400)));

    fixture.runOk(new Truncate(fixture.tick(), BOB, leased, 5, bobSession));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, leased, 6, session));
    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), BOB, leased, 5));
    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), ALICE, at("f"), 5));
    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, new Truncate(fixture.tick(), BOB, read, 5, bobSession));
    fixture.assertRejected(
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

  private void assertQueryRejected(ErrorCode expected, OpenForRead query) {
    RejectedException error =
        assertThrows(RejectedException.class, () -> query.execute(fixture.store()));
    assertEquals(expected, error.code());
  }

  @Test
  void fileIsPurgedAfterLastClose() {
    Inode file = file("f");
    Inode other = file("g");
    open.add(file.id());
    open.add(other.id());
    unlink("f");
    unlink("g");
    assertEquals(0, purge());
    assertEquals(2, fixture.store().all(DetachedInode.class).size());

    open.remove(other.id()); // queued behind a file that is still open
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
  void openFileSurvivesReplacingRename() {
    Inode file = file("f");
    Inode replacement = file("fresh");
    open.add(file.id());
    fixture.runOk(
        new Rename(fixture.tick(), ALICE, at("fresh"), at("f"), Rename.RenameMode.REPLACE));

    assertEquals(replacement.id(), fixture.stat("f").id());
    write(file, 10);
    assertEquals(20, row(file).size());
    assertEquals(10, fixture.stat("f").size());
  }

  @Test
  void writesAreRejectedOncePurgeHasStarted() {
    Inode file = fixture.createFile(ALICE, "long", 0644);
    for (int i = 0; i < 2 * ROWS; i++) {
      write(file, 10L * i);
    }
    open.add(file.id());
    unlink("long");
    open.clear();
    assertEquals(1, purge());

    open.add(file.id()); // by a client whose lease had expired
    NewChunk late =
        fixture.writtenChunk(session, fixture.allocateChunks(ALICE, session, 1).get(0), 0, 10, 3);
    fixture.assertRejected(ErrorCode.STALE, fixture.commit(ALICE, session, file, late));
    fixture.assertRejected(ErrorCode.STALE, new Truncate(fixture.tick(), ALICE, byId(file), 5));
    open.clear();
    while (purge() != 0) {
      assertEquals(1, fixture.store().all(DetachedInode.class).size());
    }
    assertNothingLeft();
  }

  @Test
  void closedFileIsDeletedImmediately() {
    Inode file = file("f");
    unlink("f");

    assertNothingLeft();
    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    assertEquals(fixture.nowMillis() + 7_000, garbage.notBeforeMillis());
    fixture.assertRejected(ErrorCode.STALE, new Truncate(fixture.tick(), ALICE, byId(file), 5));
  }

  @Test
  void openForWriteRecordsLease() {
    Inode created = fixture.createFile(ALICE, "f", 0666);
    assertEquals(0L, opened.remove(created.id()));

    long bobSession = fixture.openSession(BOB);
    AllocationRequest allocation = new AllocationRequest(bobSession, 1, 1, List.of(), 0);
    fixture.runOk(new OpenForWrite(fixture.tick(), BOB, at("f"), MetadataFixture.KEY, allocation));

    assertEquals(bobSession, opened.get(created.id()));
  }
}
