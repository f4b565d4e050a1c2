package io.skerry.metadata.command.policy;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.TrashScene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrashTest {
  private static final long HOUR = 3_600;
  private static final long HOUR_NANOS = HOUR * 1_000_000_000L;

  private final Scene fixture = new Scene();
  private final TrashScene trash = new TrashScene(fixture);

  @BeforeEach
  void keepForAnHour() {
    trash.keep(HOUR);
  }

  /// Lets go of everything and purges it.
  private void expire(long beforeNanos) {
    while (id(new ExpireTrash(fixture.tick(), NAMESPACE, beforeNanos, 3)) == 1) {
      assertTrue(fixture.store().all(DetachedInode.class).size() > 0);
    }
    while (id(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)) == 1) {
      assertTrue(fixture.store().rows().size() > 0);
    }
  }

  private long id(Command command) {
    return fixture.done(command).ids().get(0);
  }

  private long counted(Counter.Kind kind) {
    return fixture.store().get(Counter.key(kind, NAMESPACE)).map(Counter::value).orElse(0L);
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  @Test
  void aTreeComesBackAsItWasInOneStep() {
    long session = fixture.session(ALICE);
    fixture.directory(ALICE, "d", 0750);
    fixture.directory(ALICE, "d/sub", 0755);
    Inode file = fixture.file(ALICE, "d/sub/f", 0640);
    fixture.done(
        fixture.commit(
            ALICE,
            session,
            file,
            fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), 0, 70, 3)));
    Inode before = fixture.stat("d");

    long number = trash.remove(ALICE, "d");
    assertFalse(fixture.exists("d"));
    assertEquals(0, fixture.stat("").children());
    assertEquals(
        List.of(), fixture.store().all(DetachedInode.class), "nothing waits for the purge");

    Outcome.Done restored = fixture.done(trash.restore(ALICE, number));

    assertEquals(before.id().value(), restored.ids().get(0));
    Inode after = fixture.stat("d");
    assertEquals(before.ownership(), after.ownership());
    assertEquals(before.links(), after.links());
    assertEquals(before.times().mtimeNanos(), after.times().mtimeNanos());
    assertEquals(70, fixture.stat("d/sub/f").size());
    assertEquals(1, fixture.store().all(Extent.class).size());
    assertEquals(List.of(), fixture.store().all(TrashedInode.class));
  }

  @Test
  void whatWasRemovedNameByNameComesBackTheSameWay() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long file = fixture.done(new Unlink(fixture.tick(), ALICE, at("d/f"))).ids().get(1);
    long directory = fixture.done(new RemoveDirectory(fixture.tick(), ALICE, at("d"))).ids().get(1);
    assertEquals(List.of("/d", "/d/f"), trash.listed(ALICE, "/d"));

    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(ALICE, file));
    fixture.done(trash.restore(ALICE, directory));
    fixture.done(trash.restore(ALICE, file));

    assertEquals(1, fixture.stat("d").children());
    assertTrue(fixture.exists("d/f"));
  }

  @Test
  void withoutItsDirectoryAFileGoesWhereOneSays() {
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "other", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    trash.remove(ALICE, "d");

    fixture.done(trash.restore(ALICE, file, "other/g"));

    assertTrue(fixture.exists("other/g"));
  }

  @Test
  void aNameThatIsTakenStaysWithWhoHasIt() {
    fixture.file(ALICE, "f", 0644);
    long number = trash.remove(ALICE, "f");
    Inode next = fixture.file(ALICE, "f", 0600);

    fixture.rejected(ErrorCode.ALREADY_EXISTS, trash.restore(ALICE, number));

    assertEquals(next.id(), fixture.stat("f").id());
    fixture.done(trash.restore(ALICE, number, "f.old"));
    assertEquals(0644, fixture.stat("f.old").ownership().mode());
  }

  @Test
  void whatARenameReplacesCanBeBroughtBack() {
    Inode old = fixture.file(ALICE, "report", 0644);
    fixture.file(ALICE, "draft", 0644);
    Rename over =
        new Rename(fixture.tick(), ALICE, at("draft"), at("report"), Rename.RenameMode.REPLACE);

    long number = fixture.done(over).ids().get(1);
    fixture.done(trash.restore(ALICE, number, "report.old"));

    assertEquals(old.id(), fixture.stat("report.old").id());
  }

  @Test
  void onlyTheLastNameOfAFileGoesIntoTheTrash() {
    fixture.file(ALICE, "one", 0644);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("one"), at("other")));

    assertEquals(0, trash.remove(ALICE, "one"));
    assertEquals(1, fixture.stat("other").links());
    long number = trash.remove(ALICE, "other");
    assertEquals(List.of("/other"), trash.listed(ALICE, ""));
    fixture.done(trash.restore(ALICE, number));
    assertEquals(1, fixture.stat("other").links());
  }

  @Test
  void withoutATrashOrPastItThingsGoAtOnce() {
    fixture.file(ALICE, "f", 0644);
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("f"), /* forGood= */ true));
    trash.keep(0);
    fixture.file(ALICE, "g", 0644);
    assertEquals(0, trash.remove(ALICE, "g"));

    assertEquals(List.of(), fixture.store().all(TrashedInode.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  /// Content of a private directory stays private though the directory is opened later.
  @Test
  void theOldestGoesWhenItsTimeIsOverAndTheRestStays() {
    fixture.directory(ALICE, "d", 0755);
    for (int i = 0; i < 20; i++) {
      fixture.file(ALICE, "d/f" + i, 0644);
    }
    fixture.file(ALICE, "young", 0644);
    trash.remove(ALICE, "d");
    long later = fixture.tick();
    long young = trash.remove(ALICE, "young");
    assertEquals(23, counted(Counter.Kind.INODES_LIVE), "what is in the trash takes room");

    assertEquals(Optional.empty(), ExpireTrash.nextStep(fixture.store(), namespace(), later));
    ExpireTrash due =
        ExpireTrash.nextStep(fixture.store(), namespace(), later + HOUR_NANOS).orElseThrow();
    expire(due.beforeNanos());

    assertEquals(2, counted(Counter.Kind.INODES_LIVE));
    fixture.done(trash.restore(ALICE, young));
    assertTrue(ExpireTrash.nextStep(fixture.store(), namespace(), later).isPresent(), "to note it");
    expire(0);
    assertEquals(
        Optional.empty(), ExpireTrash.nextStep(fixture.store(), namespace(), Long.MAX_VALUE));
  }

  @Test
  void aNamespaceThatKeepsNothingAnyMoreLetsGoOfEverything() {
    fixture.file(ALICE, "f", 0644);
    trash.remove(ALICE, "f");
    trash.keep(0);

    expire(
        ExpireTrash.nextStep(fixture.store(), namespace(), fixture.tick())
            .orElseThrow()
            .beforeNanos());

    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void aFullNamespaceIsRelievedByEmptyingItsTrash() {
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 3)));
    fixture.file(ALICE, "a", 0644);
    fixture.file(ALICE, "b", 0644);
    long number = trash.remove(ALICE, "a");
    fixture.rejected(
        ErrorCode.QUOTA_EXCEEDED,
        fixture.create(ALICE, "c", 0644, new AllocationRequest(0, 0, 0, List.of(), 0)));
    fixture.done(trash.restore(ALICE, number)); // takes no more than it did

    assertEquals(1, trash.empty(ALICE, trash.remove(ALICE, "a"), 77L));
    assertEquals(0, id(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)));

    fixture.file(ALICE, "c", 0644);
  }

  @Test
  void aRefusalForWantOfRoomIsNotedUntilTheTrashMakesSome() {
    long session = fixture.session(ALICE);
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 2)));
    fixture.file(ALICE, "a", 0644);
    MakeDirectory more = new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755));
    fixture.submit(new Submission(ALICE, Optional.of(new RequestKey(session, 1, 1)), more));
    assertEquals(0, counted(Counter.Kind.INODES_SHORTFALL), "there is nothing in the trash");

    trash.remove(ALICE, "a");
    fixture.submit(new Submission(ALICE, Optional.of(new RequestKey(session, 2, 1)), more));
    assertEquals(1, counted(Counter.Kind.INODES_SHORTFALL));
    expire(Long.MAX_VALUE);

    assertEquals(0, counted(Counter.Kind.INODES_SHORTFALL));
    fixture.done(more);
  }

  @Test
  void noNameLeadsToWhatLiesInARemovedTree() {
    fixture.directory(ALICE, "d", 0755);
    InodeId file = fixture.file(ALICE, "d/f", 0644).id();
    assertTrue(reachable(file));
    long number = trash.remove(ALICE, "d");
    assertFalse(reachable(file));
    fixture.done(trash.restore(ALICE, number));
    assertTrue(reachable(file));
  }

  private boolean reachable(InodeId id) {
    Inode inode = fixture.store().get(Inode.key(NAMESPACE, id)).orElseThrow();
    return new PathWalk(fixture.store(), ALICE).isReachable(inode);
  }

  @Test
  void aPathThatNobodyCouldNameIsNotTold() {
    String deep = "";
    for (int i = 0; i < 20; i++) {
      deep += "n".repeat(250);
      fixture.directory(ALICE, deep, 0755);
      deep += "/";
    }
    fixture.file(ALICE, deep + "f", 0644);
    trash.remove(ALICE, deep + "f");
    assertEquals(List.of("f"), trash.listed(ALICE, ""));
  }

  @Test
  void aDirectoryAndWhatWasRemovedFromItCanGoTogether() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    long directory = trash.remove(ALICE, "d");

    assertEquals(2, trash.empty(ALICE, directory, file));
  }

  @Test
  void aRepeatedRequestRestoresOnce() {
    long session = fixture.session(ALICE);
    fixture.file(ALICE, "f", 0644);
    long number = trash.remove(ALICE, "f");
    Submission request =
        new Submission(
            ALICE, Optional.of(new RequestKey(session, 1, 1)), trash.restore(ALICE, number));

    Outcome first = fixture.submit(request);
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("f"), /* forGood= */ true));

    assertEquals(first, fixture.submit(request));
    assertFalse(fixture.exists("f"));
  }

  @Test
  void aFileThatIsOpenIsWrittenInTheTrashAndComesBackSo() {
    long session = fixture.session(ALICE);
    Inode file = fixture.file(ALICE, "log", 0644);
    long number = trash.remove(ALICE, "log");
    fixture.done(
        fixture.commit(
            ALICE,
            session,
            file,
            fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), 0, 5, 3)));

    fixture.done(trash.restore(ALICE, number));

    assertEquals(5, fixture.stat("log").size());
  }

  @Test
  void whoFollowsTheNamesSeesItGoAndComeBack() throws RejectedException {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long place = FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();
    fixture.done(trash.restore(ALICE, trash.remove(ALICE, "d")));

    assertEquals(List.of("REMOVED d", "CREATED d"), events(place));
  }

  @Test
  void nothingIsMissedOfATreeThatComesBackWithinABatch() throws RejectedException {
    long session = fixture.session(ALICE);
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "d/sub", 0755);
    Inode open = fixture.file(ALICE, "d/sub/f", 0644);
    long number = trash.remove(ALICE, "d");
    long place = FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();

    Batch batch = new Batch(fixture.store());
    for (Command command :
        List.of(
            fixture.commit(ALICE, session, open),
            new SetExtendedAttribute(
                fixture.tick(),
                ALICE,
                new FileTarget(NAMESPACE, open.id(), List.of()),
                "user.a",
                new byte[1],
                SetExtendedAttribute.Precondition.ALWAYS),
            trash.restore(ALICE, number),
            new MakeDirectory(fixture.tick(), ALICE, at("d/sub/new"), Mode.of(0755)))) {
      assertInstanceOf(
          Outcome.Done.class, batch.execute(new Submission(ALICE, Optional.empty(), command)));
    }
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());

    assertEquals(List.of("CREATED d", "CREATED d/sub/new"), events(place));
  }

  private List<String> events(long place) throws RejectedException {
    return new FollowFeed(BOB, NAMESPACE, InodeId.ROOT, place, 10)
        .execute(fixture.store()).events().stream()
            .map(seen -> seen.kind() + " " + seen.path().path())
            .toList();
  }

  @Test
  void onlyAdministratorsSayHowLongThingsAreKept() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.trash(ALICE, "demo", 5));
    fixture.rejected(ErrorCode.NOT_FOUND, NamespaceUpdates.trash(ADMIN, "nowhere", 5));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, NamespaceUpdates.trash(ADMIN, "demo", -1));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.trash(ADMIN, "demo", UpdateNamespace.MAX_TRASH_SECONDS + 1));
  }
}
