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
import io.skerry.metadata.model.Detached;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Trashed;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.rules.chunk.ChunkDemand;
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

  private final Scene scene = new Scene();
  private final TrashScene trash = new TrashScene(scene);

  @BeforeEach
  void keepForAnHour() {
    trash.keep(HOUR);
  }

  /// Lets go of everything and purges it.
  private void expire(long beforeNanos) {
    while (id(new ExpireTrash(scene.tick(), NAMESPACE, beforeNanos, 3)) == 1) {
      assertTrue(scene.store().all(Detached.class).size() > 0);
    }
    while (id(new PurgeStep(scene.tick(), 40, PurgeStep.Start.BEGINNING)) == 1) {
      assertTrue(scene.store().rows().size() > 0);
    }
  }

  private long id(Command command) {
    return scene.done(command).ids().get(0);
  }

  private long counted(Counter.Kind kind) {
    return scene.store().get(Counter.key(kind, NAMESPACE)).map(Counter::last).orElse(0L);
  }

  private Namespace namespace() {
    return scene.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  @Test
  void aTreeComesBackAsItWasInOneStep() {
    long session = scene.session(ALICE);
    scene.directory(ALICE, "d", 0750);
    scene.directory(ALICE, "d/sub", 0755);
    Inode file = scene.file(ALICE, "d/sub/f", 0640);
    scene.done(
        scene.commit(
            ALICE,
            session,
            file,
            scene.written(session, scene.chunks(ALICE, session, 1).get(0), 0, 70, 3)));
    Inode before = scene.stat("d");

    long number = trash.remove(ALICE, "d");
    assertFalse(scene.exists("d"));
    assertEquals(0, scene.stat("").children());
    assertEquals(List.of(), scene.store().all(Detached.class), "nothing waits for the purge");

    Outcome.Done restored = scene.done(trash.restore(ALICE, number));

    assertEquals(before.id().value(), restored.ids().get(0));
    Inode after = scene.stat("d");
    assertEquals(before.ownership(), after.ownership());
    assertEquals(before.links(), after.links());
    assertEquals(before.times().mtimeNanos(), after.times().mtimeNanos());
    assertEquals(70, scene.stat("d/sub/f").size());
    assertEquals(1, scene.store().all(Extent.class).size());
    assertEquals(List.of(), scene.store().all(Trashed.class));
  }

  @Test
  void whatWasRemovedNameByNameComesBackTheSameWay() {
    scene.directory(ALICE, "d", 0755);
    scene.file(ALICE, "d/f", 0644);
    long file = scene.done(new Unlink(scene.tick(), ALICE, at("d/f"))).ids().get(1);
    long directory = scene.done(new RemoveDirectory(scene.tick(), ALICE, at("d"))).ids().get(1);
    assertEquals(List.of("/d", "/d/f"), trash.listed(ALICE, "/d"));

    scene.rejected(ErrorCode.NOT_FOUND, trash.restore(ALICE, file));
    scene.done(trash.restore(ALICE, directory));
    scene.done(trash.restore(ALICE, file));

    assertEquals(1, scene.stat("d").children());
    assertTrue(scene.exists("d/f"));
  }

  @Test
  void withoutItsDirectoryAFileGoesWhereOneSays() {
    scene.directory(ALICE, "d", 0755);
    scene.directory(ALICE, "other", 0755);
    scene.file(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    trash.remove(ALICE, "d");

    scene.done(trash.restore(ALICE, file, "other/g"));

    assertTrue(scene.exists("other/g"));
  }

  @Test
  void aNameThatIsTakenStaysWithWhoHasIt() {
    scene.file(ALICE, "f", 0644);
    long number = trash.remove(ALICE, "f");
    Inode next = scene.file(ALICE, "f", 0600);

    scene.rejected(ErrorCode.ALREADY_EXISTS, trash.restore(ALICE, number));

    assertEquals(next.id(), scene.stat("f").id());
    scene.done(trash.restore(ALICE, number, "f.old"));
    assertEquals(0644, scene.stat("f.old").ownership().mode());
  }

  @Test
  void whatARenameReplacesCanBeBroughtBack() {
    Inode old = scene.file(ALICE, "report", 0644);
    scene.file(ALICE, "draft", 0644);
    Rename over = new Rename(scene.tick(), ALICE, at("draft"), at("report"), Rename.Over.REPLACE);

    long number = scene.done(over).ids().get(1);
    scene.done(trash.restore(ALICE, number, "report.old"));

    assertEquals(old.id(), scene.stat("report.old").id());
  }

  @Test
  void onlyTheLastNameOfAFileGoesIntoTheTrash() {
    scene.file(ALICE, "one", 0644);
    scene.done(new MakeLink(scene.tick(), ALICE, at("one"), at("other")));

    assertEquals(0, trash.remove(ALICE, "one"));
    assertEquals(1, scene.stat("other").links());
    long number = trash.remove(ALICE, "other");
    assertEquals(List.of("/other"), trash.listed(ALICE, ""));
    scene.done(trash.restore(ALICE, number));
    assertEquals(1, scene.stat("other").links());
  }

  @Test
  void withoutATrashOrPastItThingsGoAtOnce() {
    scene.file(ALICE, "f", 0644);
    scene.done(new DeleteTree(scene.tick(), ALICE, at("f"), /* forGood= */ true));
    trash.keep(0);
    scene.file(ALICE, "g", 0644);
    assertEquals(0, trash.remove(ALICE, "g"));

    assertEquals(List.of(), scene.store().all(Trashed.class));
    assertEquals(1, scene.store().all(Inode.class).size());
  }

  /// Content of a private directory stays private though the directory is opened later.
  @Test
  void theOldestGoesWhenItsTimeIsOverAndTheRestStays() {
    scene.directory(ALICE, "d", 0755);
    for (int i = 0; i < 20; i++) {
      scene.file(ALICE, "d/f" + i, 0644);
    }
    scene.file(ALICE, "young", 0644);
    trash.remove(ALICE, "d");
    long later = scene.tick();
    long young = trash.remove(ALICE, "young");
    assertEquals(23, counted(Counter.Kind.INODES_LIVE), "what is in the trash takes room");

    assertEquals(Optional.empty(), ExpireTrash.due(scene.store(), namespace(), later));
    ExpireTrash due = ExpireTrash.due(scene.store(), namespace(), later + HOUR_NANOS).orElseThrow();
    expire(due.beforeNanos());

    assertEquals(2, counted(Counter.Kind.INODES_LIVE));
    scene.done(trash.restore(ALICE, young));
    assertTrue(ExpireTrash.due(scene.store(), namespace(), later).isPresent(), "to note it");
    expire(0);
    assertEquals(Optional.empty(), ExpireTrash.due(scene.store(), namespace(), Long.MAX_VALUE));
  }

  @Test
  void aNamespaceThatKeepsNothingAnyMoreLetsGoOfEverything() {
    scene.file(ALICE, "f", 0644);
    trash.remove(ALICE, "f");
    trash.keep(0);

    expire(ExpireTrash.due(scene.store(), namespace(), scene.tick()).orElseThrow().beforeNanos());

    assertEquals(1, scene.store().all(Inode.class).size());
  }

  @Test
  void aFullNamespaceIsRelievedByEmptyingItsTrash() {
    scene.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 3)));
    scene.file(ALICE, "a", 0644);
    scene.file(ALICE, "b", 0644);
    long number = trash.remove(ALICE, "a");
    scene.rejected(
        ErrorCode.QUOTA_EXCEEDED,
        scene.create(ALICE, "c", 0644, new ChunkDemand(0, 0, 0, List.of(), 0)));
    scene.done(trash.restore(ALICE, number)); // takes no more than it did

    assertEquals(1, trash.empty(ALICE, trash.remove(ALICE, "a"), 77L));
    assertEquals(0, id(new PurgeStep(scene.tick(), 40, PurgeStep.Start.BEGINNING)));

    scene.file(ALICE, "c", 0644);
  }

  @Test
  void aRefusalForWantOfRoomIsNotedUntilTheTrashMakesSome() {
    long session = scene.session(ALICE);
    scene.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 2)));
    scene.file(ALICE, "a", 0644);
    MakeDirectory more = new MakeDirectory(scene.tick(), ALICE, at("d"), Mode.of(0755));
    scene.submit(new Submission(ALICE, Optional.of(new RequestKey(session, 1, 1)), more));
    assertEquals(0, counted(Counter.Kind.INODES_WANTED), "there is nothing in the trash");

    trash.remove(ALICE, "a");
    scene.submit(new Submission(ALICE, Optional.of(new RequestKey(session, 2, 1)), more));
    assertEquals(1, counted(Counter.Kind.INODES_WANTED));
    expire(Long.MAX_VALUE);

    assertEquals(0, counted(Counter.Kind.INODES_WANTED));
    scene.done(more);
  }

  @Test
  void noNameLeadsToWhatLiesInARemovedTree() {
    scene.directory(ALICE, "d", 0755);
    InodeId file = scene.file(ALICE, "d/f", 0644).id();
    assertTrue(reachable(file));
    long number = trash.remove(ALICE, "d");
    assertFalse(reachable(file));
    scene.done(trash.restore(ALICE, number));
    assertTrue(reachable(file));
  }

  private boolean reachable(InodeId id) {
    Inode inode = scene.store().get(Inode.key(NAMESPACE, id)).orElseThrow();
    return new PathWalk(scene.store(), ALICE).reachable(inode);
  }

  @Test
  void aPathThatNobodyCouldNameIsNotTold() {
    String deep = "";
    for (int i = 0; i < 20; i++) {
      deep += "n".repeat(250);
      scene.directory(ALICE, deep, 0755);
      deep += "/";
    }
    scene.file(ALICE, deep + "f", 0644);
    trash.remove(ALICE, deep + "f");
    assertEquals(List.of("f"), trash.listed(ALICE, ""));
  }

  @Test
  void aDirectoryAndWhatWasRemovedFromItCanGoTogether() {
    scene.directory(ALICE, "d", 0755);
    scene.file(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    long directory = trash.remove(ALICE, "d");

    assertEquals(2, trash.empty(ALICE, directory, file));
  }

  @Test
  void aRepeatedRequestRestoresOnce() {
    long session = scene.session(ALICE);
    scene.file(ALICE, "f", 0644);
    long number = trash.remove(ALICE, "f");
    Submission request =
        new Submission(
            ALICE, Optional.of(new RequestKey(session, 1, 1)), trash.restore(ALICE, number));

    Outcome first = scene.submit(request);
    scene.done(new DeleteTree(scene.tick(), ALICE, at("f"), /* forGood= */ true));

    assertEquals(first, scene.submit(request));
    assertFalse(scene.exists("f"));
  }

  @Test
  void aFileThatIsOpenIsWrittenInTheTrashAndComesBackSo() {
    long session = scene.session(ALICE);
    Inode file = scene.file(ALICE, "log", 0644);
    long number = trash.remove(ALICE, "log");
    scene.done(
        scene.commit(
            ALICE,
            session,
            file,
            scene.written(session, scene.chunks(ALICE, session, 1).get(0), 0, 5, 3)));

    scene.done(trash.restore(ALICE, number));

    assertEquals(5, scene.stat("log").size());
  }

  @Test
  void whoFollowsTheNamesSeesItGoAndComeBack() throws RejectedException {
    scene.directory(ALICE, "d", 0755);
    scene.file(ALICE, "d/f", 0644);
    long place = FeedRetention.Extent.of(scene.store(), NAMESPACE).last();
    scene.done(trash.restore(ALICE, trash.remove(ALICE, "d")));

    assertEquals(List.of("REMOVED d", "CREATED d"), events(place));
  }

  @Test
  void nothingIsMissedOfATreeThatComesBackWithinABatch() throws RejectedException {
    long session = scene.session(ALICE);
    scene.directory(ALICE, "d", 0755);
    scene.directory(ALICE, "d/sub", 0755);
    Inode open = scene.file(ALICE, "d/sub/f", 0644);
    long number = trash.remove(ALICE, "d");
    long place = FeedRetention.Extent.of(scene.store(), NAMESPACE).last();

    Batch batch = new Batch(scene.store());
    for (Command command :
        List.of(
            scene.commit(ALICE, session, open),
            new SetExtendedAttribute(
                scene.tick(),
                ALICE,
                new FileTarget(NAMESPACE, open.id(), List.of()),
                "user.a",
                new byte[1],
                SetExtendedAttribute.When.ALWAYS),
            trash.restore(ALICE, number),
            new MakeDirectory(scene.tick(), ALICE, at("d/sub/new"), Mode.of(0755)))) {
      assertInstanceOf(
          Outcome.Done.class, batch.execute(new Submission(ALICE, Optional.empty(), command)));
    }
    scene.store().commit(scene.store().appliedIndex() + 1, batch.changes());

    assertEquals(List.of("CREATED d", "CREATED d/sub/new"), events(place));
  }

  private List<String> events(long place) throws RejectedException {
    return new FollowFeed(BOB, NAMESPACE, InodeId.ROOT, place, 10)
        .answer(scene.store()).events().stream()
            .map(seen -> seen.kind() + " " + seen.path().path())
            .toList();
  }

  @Test
  void onlyAdministratorsSayHowLongThingsAreKept() {
    scene.rejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.trash(ALICE, "demo", 5));
    scene.rejected(ErrorCode.NOT_FOUND, NamespaceUpdates.trash(ADMIN, "nowhere", 5));
    scene.rejected(ErrorCode.INVALID_ARGUMENT, NamespaceUpdates.trash(ADMIN, "demo", -1));
    scene.rejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.trash(ADMIN, "demo", UpdateNamespace.TRASH_SECONDS_MAX + 1));
  }
}
