package io.skerry.metadata.rules.path;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests hard links, symbolic links and special files.
class LinkTest {
  private final MetadataFixture fixture = new MetadataFixture();

  private static FileTarget followed(String path) {
    return new FileTarget(NAMESPACE, InodeId.ROOT, at(path).names(), true);
  }

  private Inode find(Caller caller, FileTarget target) throws RejectedException {
    return new Lookup(caller, target).execute(fixture.store());
  }

  private void assertLookupFails(ErrorCode code, Caller caller, FileTarget target) {
    assertEquals(code, assertThrows(RejectedException.class, () -> find(caller, target)).code());
  }

  private void link(Caller caller, String existing, String name) {
    fixture.runOk(new MakeLink(fixture.tick(), caller, at(existing), at(name)));
  }

  private void symlink(String name, String target) {
    fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at(name), target));
  }

  @Test
  void fileIsDeletedWithLastLink() {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "f", 0644);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).get(0);
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, chunk, 0, 10, 2)));
    fixture.mkdir(ALICE, "d", 0755);
    link(ALICE, "f", "d/g");

    assertEquals(2, fixture.stat("d/g").links());
    assertEquals(file.id(), fixture.stat("d/g").id());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    assertEquals(1, fixture.stat("d/g").links());
    assertTrue(fixture.store().get(Chunk.key(chunk)).isPresent());
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    assertFalse(fixture.store().get(Chunk.key(chunk)).isPresent());
  }

  @Test
  void purgePreservesLinksOutsideTree() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    link(ALICE, "d/f", "kept");
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));

    assertEquals(1, fixture.stat("kept").links());
  }

  @Test
  void linksToDirectoriesAndProtectedFilesAreRejected() {
    fixture.mkdir(ALICE, "d", 0777);
    fixture.createFile(ALICE, "secret", 0644);
    fixture.createFile(ALICE, "shared", 0666);
    fixture.createFile(ALICE, "program", 04777);

    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new MakeLink(fixture.tick(), ALICE, at("d"), at("e")));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new MakeLink(fixture.tick(), BOB, at("secret"), at("mine")));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new MakeLink(fixture.tick(), BOB, at("program"), at("mine")));
    link(BOB, "shared", "mine");
    fixture.assertRejected(
        ErrorCode.ALREADY_EXISTS, new MakeLink(fixture.tick(), ALICE, at("secret"), at("mine")));
    FileTarget elsewhere = new FileTarget(2, InodeId.ROOT, List.of(new Name("x")));
    fixture.assertRejected(
        ErrorCode.CROSS_NAMESPACE, new MakeLink(fixture.tick(), ALICE, at("secret"), elsewhere));
  }

  @Test
  void linkCountIsLimited() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    fixture
        .store()
        .commit(
            fixture.store().appliedIndex() + 1,
            List.of(new io.skerry.metadata.state.Change.Put(file.withLinks(MakeLink.MAX_LINKS))));

    fixture.assertRejected(
        ErrorCode.TOO_MANY_LINKS, new MakeLink(fixture.tick(), ALICE, at("f"), at("g")));
  }

  @Test
  void renameBetweenLinksOfSameFileIsNoOp() {
    fixture.createFile(ALICE, "f", 0644);
    link(ALICE, "f", "g");
    fixture.runOk(new Rename(fixture.tick(), ALICE, at("f"), at("g"), Rename.RenameMode.REPLACE));

    assertEquals(2, fixture.stat("f").links());
    assertTrue(fixture.exists("g"));
  }

  @Test
  void exchangeSwapsFileAndDirectory() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    fixture.mkdir(ALICE, "d", 0755);
    Inode inner = fixture.mkdir(ALICE, "d/sub", 0755);
    fixture.createFile(ALICE, "d/sub/x", 0644);
    fixture.runOk(
        new Rename(fixture.tick(), ALICE, at("f"), at("d/sub"), Rename.RenameMode.EXCHANGE));

    assertEquals(inner.id(), fixture.stat("f").id());
    assertEquals(InodeId.ROOT.value(), fixture.stat("f").parent());
    assertEquals(file.id(), fixture.stat("d/sub").id());
    assertEquals(4, fixture.stat("").links());
    assertEquals(2, fixture.stat("d").links());
    assertTrue(fixture.exists("f/x"));
    fixture.assertRejected(
        ErrorCode.NOT_FOUND,
        new Rename(fixture.tick(), ALICE, at("f"), at("none"), Rename.RenameMode.EXCHANGE));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new Rename(fixture.tick(), ALICE, at("f/x"), at("f"), Rename.RenameMode.EXCHANGE));
  }

  @Test
  void symlinksInPathsAreFollowed() throws RejectedException {
    fixture.mkdir(ALICE, "a", 0755);
    fixture.mkdir(ALICE, "a/b", 0755);
    Inode file = fixture.createFile(ALICE, "a/f", 0644);
    symlink("a/b/up", "../f");
    symlink("absolute", "/demo/a/b/up");
    symlink("dots", "a/./b/../../a/");

    assertEquals(file.id(), find(ALICE, followed("a/b/up")).id());
    assertEquals(file.id(), find(ALICE, followed("absolute")).id());
    assertEquals(file.id(), find(ALICE, at("dots/f")).id());
    assertEquals(FileType.DIRECTORY, find(ALICE, followed("dots")).type());
    assertEquals(FileType.SYMBOLIC_LINK, find(ALICE, at("absolute")).type());
    assertLookupFails(ErrorCode.NOT_A_DIRECTORY, ALICE, at("absolute/x"));
  }

  @Test
  void unresolvableSymlinksReturnSpecificErrors() {
    symlink("self", "self");
    symlink("none", "nothing/here");
    symlink("away", "/elsewhere/f");
    symlink("file", "plain/");
    fixture.createFile(ALICE, "plain", 0644);

    assertLookupFails(ErrorCode.SYMBOLIC_LINK_LOOP, ALICE, followed("self"));
    assertLookupFails(ErrorCode.NOT_FOUND, ALICE, followed("none"));
    assertLookupFails(ErrorCode.CROSS_NAMESPACE, ALICE, followed("away"));
    assertLookupFails(ErrorCode.NOT_A_DIRECTORY, ALICE, followed("file"));
    fixture.assertRejected(
        ErrorCode.SYMBOLIC_LINK_LOOP, new Truncate(fixture.tick(), ALICE, at("self"), 0));
    RejectedException unfollowed =
        assertThrows(
            RejectedException.class,
            () -> new OpenForRead(ALICE, at("file"), 0, 1, 0).execute(fixture.store()));
    assertEquals(ErrorCode.SYMBOLIC_LINK_LOOP, unfollowed.code());
  }

  @Test
  void atMostFortySymlinksAreFollowed() throws RejectedException {
    Inode file = fixture.createFile(ALICE, "l0", 0644);
    for (int i = 1; i <= LinkWalk.MAX_LINKS + 1; i++) {
      symlink("l" + i, "l" + (i - 1));
    }

    assertEquals(file.id(), find(ALICE, followed("l" + LinkWalk.MAX_LINKS)).id());
    assertLookupFails(
        ErrorCode.SYMBOLIC_LINK_LOOP, ALICE, followed("l" + (LinkWalk.MAX_LINKS + 1)));
  }

  @Test
  void nestedSymlinkExpansionIsBounded() {
    fixture.mkdir(ALICE, "d", 0755);
    for (int i = 0; i < 20; i++) {
      symlink("d/l" + i, "./".repeat(500) + (i == 19 ? "." : "l" + (i + 1)));
    }

    assertLookupFails(ErrorCode.SYMBOLIC_LINK_LOOP, ALICE, followed("d/l0"));
  }

  @Test
  void p5SymlinkDoesNotBypassDirectoryPermissions() {
    fixture.mkdir(ALICE, "closed", 0700);
    fixture.createFile(ALICE, "closed/f", 0666);
    symlink("link", "closed/f");

    assertLookupFails(ErrorCode.PERMISSION_DENIED, BOB, followed("link"));
  }

  @Test
  void createFollowsDanglingSymlink() {
    fixture.mkdir(ALICE, "d", 0755);
    symlink("link", "d/new");
    AllocationRequest none = new AllocationRequest(0, 0, 0, List.of(), 0);
    CreateFile create =
        new CreateFile(
            fixture.tick(),
            ALICE,
            followed("link"),
            Mode.of(0644),
            new CreateFile.Empty(MetadataFixture.KEY, none));
    fixture.runOk(create);

    assertEquals(FileType.REGULAR, fixture.stat("d/new").type());
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, create);
  }

  @Test
  void onlyAdministratorsCreateDevices() {
    fixture.runOk(
        new MakeNode(fixture.tick(), BOB, at("p"), FileType.FIFO, new Mode(0666, 022), 9));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED,
        new MakeNode(
            fixture.tick(), BOB, at("c"), FileType.CHARACTER_DEVICE, Mode.of(0666), 5L << 32 | 1));
    fixture.runOk(
        new MakeNode(
            fixture.tick(),
            ADMIN,
            at("c"),
            FileType.CHARACTER_DEVICE,
            Mode.of(0666),
            5L << 32 | 1));

    assertEquals(0644, fixture.stat("p").ownership().mode());
    assertEquals(0, fixture.stat("p").extras().device());
    assertEquals(5L << 32 | 1, fixture.stat("c").extras().device());
    fixture.assertRejected(ErrorCode.NO_SUCH_DEVICE, new Truncate(fixture.tick(), BOB, at("p"), 0));
  }

  @Test
  void punchHoleFreesBytesAndKeepsSize() {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "f", 0644);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).get(0);
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, chunk, 0, 100, 2)));
    fixture.runOk(new PunchHole(fixture.tick(), ALICE, at("f"), 20, 30, 0, /* extend= */ false));

    assertEquals(70, fixture.store().get(Chunk.key(chunk)).orElseThrow().liveBytes());
    assertEquals(100, fixture.stat("f").size());
    fixture.runOk(
        new PunchHole(fixture.tick(), ALICE, at("f"), 0, Long.MAX_VALUE, 0, /* extend= */ false));
    assertFalse(fixture.store().get(Chunk.key(chunk)).isPresent());
    assertEquals(100, fixture.stat("f").size());
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new PunchHole(fixture.tick(), ALICE, at("f"), 0, 0, 0, /* extend= */ false));
  }
}
