package io.skerry.metadata.rules.history;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.history.HistoryPaths.assertFails;
import static io.skerry.metadata.rules.history.HistoryPaths.byId;
import static io.skerry.metadata.rules.history.HistoryPaths.rename;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.staging.StageFile;
import io.skerry.metadata.coordination.delegation.ReadSet;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.ReadExtendedAttributes;
import io.skerry.metadata.query.SumTree;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryViewTest {
  private static final String OLD = "/.snapshots/s/d/f";
  private static final Mode MODE = Mode.of(0644);

  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);
  private final HistoryPaths history = new HistoryPaths(fixture);
  private List<ChunkId> original = List.of();

  @BeforeEach
  void createSnapshot() {
    fixture.mkdir(ALICE, "/d", 0755);
    fixture.createFile(ALICE, "/d/f", 0644);
    original = List.of(history.write("/d/f", 100));
    fixture.runOk(setXattr(at("/d/f")));
    fixture.runOk(new MakeSymbolicLink(1, ALICE, at("/d/up"), ".."));
    history.snapshot("s");
  }

  private static Command setXattr(FileTarget file) {
    return new SetExtendedAttribute(
        1, ALICE, file, "user.a", new byte[1], SetExtendedAttribute.Precondition.ALWAYS);
  }

  @Test
  void readsTheStateAtTheRestorePoint() throws RejectedException {
    ChunkId second = history.write("/d/f", 200);
    String version = history.version("/d/f");
    history.write("/d/f", 300);
    trash.remove(ALICE, "/d");
    fixture.runOk(new PurgeStep(1, 1_000, PurgeStep.Start.BEGINNING));

    assertEquals(original, history.read(BOB, at(OLD)));
    assertEquals(original, history.read(BOB, at("/.snapshots/s/d/up/d/f")));
    assertEquals(List.of(second), history.read(BOB, at(version)));
    assertEquals(List.of("f", "up"), history.list(BOB, "/.snapshots/s/d"));
    assertEquals(
        102, new SumTree(BOB, at("/.snapshots"), List.of(), 10).execute(fixture.store()).bytes());
    assertEquals(
        1,
        new ReadExtendedAttributes(BOB, at(version), Optional.of("user.a"))
            .execute(fixture.store())
            .size());
  }

  @Test
  void listsOnlySnapshots() throws RejectedException {
    history.snapshot("z");
    history.snapshot("a");
    history.version("/d/f");
    assertEquals(List.of("a", "s", "z"), history.list(BOB, "/.snapshots"));
    assertEquals(List.of("d"), history.list(BOB, "/"));
    assertFalse(fixture.exists("/.snapshots/s/.snapshots"));
    assertTrue(fixture.mkdir(ALICE, "/d/.snapshots", 0755).id().isLive());
  }

  @Test
  void rejectsInventedNamesAndIds() {
    assertEquals("/.snapshots/@2", history.version("/d/f"));
    for (String name :
        List.of("@", "@0", "@1", "@02", "@-2", "@" + ((1L << 42) + 2), "@" + "9".repeat(30))) {
      assertFails(ErrorCode.NOT_FOUND, () -> history.read(ADMIN, at("/.snapshots/" + name)));
    }
    InodeId newer = fixture.createFile(ALICE, "/new", 0644).id();
    for (long id :
        List.of(
            1L << 42,
            Long.MAX_VALUE,
            newer.inView(1).value(),
            newer.inView(InodeId.SNAPSHOT_DIRECTORY_VIEW).value())) {
      assertFails(ErrorCode.STALE, () -> history.read(ADMIN, byId(new InodeId(id))));
    }
  }

  @Test
  void excludesTheTrash() {
    InodeId file = fixture.stat("/d/f").id();
    trash.setRetention(3_600);
    trash.remove(ALICE, "/d/f");
    history.snapshot("t");
    InodeId trashed = file.inView(fixture.stat("/.snapshots/t").id().view());
    assertFails(ErrorCode.STALE, () -> history.read(ALICE, byId(trashed)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/.snapshots", "/.snapshots/s", OLD, "/.snapshots/@2"})
  void existingEntriesAreReadOnly(String path) {
    history.version("/d/f");
    FileTarget target = at(path);
    long session = fixture.openSession(ADMIN);
    List<Command> commands =
        List.of(
            setXattr(target),
            setXattr(byId(fixture.stat(path).id())),
            new RemoveExtendedAttribute(1, ADMIN, target, "user.a"),
            new SetAcl(1, ADMIN, target, false, List.of()),
            new Truncate(1, ADMIN, target, 0, 0),
            new PunchHole(1, ADMIN, target, 0, 1, 0, false),
            new OpenForWrite(
                1, ADMIN, target, KEY, new AllocationRequest(session, 0, 0, List.of(), 0)),
            fixture.commit(ADMIN, session, fixture.stat(path)),
            new Unlink(1, ADMIN, target),
            new RemoveDirectory(1, ADMIN, target),
            new DeleteTree(1, ADMIN, target),
            rename(path, "/out"),
            new MakeLink(1, ADMIN, target, at("/out")),
            new Concatenate(1, ADMIN, at("/d/f"), List.of(target)),
            new CloneRange(1, ADMIN, at("/d/f"), 0, 1, target, 0, 0));
    commands.forEach(command -> fixture.assertRejected(ErrorCode.READ_ONLY, command));
    assertFails(
        ErrorCode.READ_ONLY,
        () -> new Lookup(ADMIN, target, Permissions.WRITE).execute(fixture.store()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/.snapshots", "/d/up/.snapshots", "/.snapshots/new", "/.snapshots/s/new"})
  void noEntryCanBeCreated(String path) {
    trash.setRetention(3_600);
    fixture.createFile(ALICE, "/trashed", 0644);
    var allocation = new AllocationRequest(fixture.openSession(ADMIN), 0, 0, List.of(), 0);
    List<Command> commands =
        List.of(
            fixture.create(ADMIN, path, 0644, allocation),
            new StageFile(1, ADMIN, at(path), "", false, KEY, allocation),
            new MakeDirectory(1, ADMIN, at(path), MODE),
            new MakeNode(1, ADMIN, at(path), FileType.FIFO, MODE, 0),
            new MakeSymbolicLink(1, ADMIN, at(path), "x"),
            new MakeLink(1, ADMIN, at("/d/f"), at(path)),
            new CloneFile(1, ADMIN, at("/d/f"), at(path), MODE, KEY),
            new CloneTree(1, ADMIN, at("/d"), at(path), 0, false, () -> KEY),
            rename("/d", path),
            trash.restore(ADMIN, trash.remove(ALICE, "/trashed"), path));
    commands.forEach(command -> fixture.assertRejected(ErrorCode.READ_ONLY, command));
  }

  /// These commands change the live rows that they read as history.
  @Test
  void clonesOntoTheLiveSource() throws RejectedException {
    fixture.runOk(new CloneRange(1, ALICE, at(OLD), 0, 100, at("/d/f"), 0, 0));
    assertEquals(original, history.read(ALICE, at("/d/f")));
    fixture.runOk(new CloneTree(1, ALICE, at("/.snapshots/s"), at("/d/copy"), 0, false, () -> KEY));
    assertEquals(List.of("f", "up"), history.list(ALICE, "/d/copy/d"));
    assertEquals(original, history.read(ALICE, at("/d/copy/d/f")));
  }

  @Test
  void allowsTheLocksOfAReadOnlyDescriptor() {
    Lock.Owner owner = new Lock.Owner(fixture.openSession(ALICE), Lock.Kind.RANGE, 1);
    Lock.Range range = new Lock.Range(0, 10);
    fixture.runOk(new AcquireLock(ALICE, at(OLD), new LockRequest(owner, range, false, 0)));
    fixture.assertRejected(
        ErrorCode.READ_ONLY,
        new AcquireLock(ALICE, at(OLD), new LockRequest(owner, range, true, 0)));
    Lock.Owner other = new Lock.Owner(owner.session(), Lock.Kind.RANGE, 2);
    fixture.runOk(new AcquireLock(ALICE, at("/d/f"), new LockRequest(other, range, true, 0)));
  }

  @Test
  void onlyLiveReadsAreDelegated() throws RejectedException {
    for (String path : List.of("/d/f", "/.snapshots", OLD)) {
      ReadSet reads = new ReadSet(fixture.store());
      assertEquals(
          new Lookup(BOB, at(path)).execute(reads).id().isLive(), reads.isDelegable(), path);
    }
    assertEquals(Optional.empty(), new Lookup(BOB, at("/.snapshots/x")).siblings(fixture.store()));
    assertEquals(
        List.of(new Name("d"), HistoryView.DIRECTORY_NAME),
        new Lookup(BOB, at("/x")).siblings(fixture.store()).orElseThrow().names());
  }
}
