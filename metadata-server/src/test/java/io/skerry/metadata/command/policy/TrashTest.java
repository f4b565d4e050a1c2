package io.skerry.metadata.command.policy;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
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
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.namespace.Namespace;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrashTest {
  private static final long HOUR = 3_600;
  private static final long HOUR_NANOS = HOUR * 1_000_000_000L;

  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);

  @BeforeEach
  void enableTrash() {
    trash.setRetention(HOUR);
  }

  /// Expires and purges all entries deleted before `beforeNanos`.
  private void expire(long beforeNanos) {
    while (id(new ExpireTrash(fixture.tick(), NAMESPACE, beforeNanos, 3)) == 1) {
      assertTrue(fixture.store().all(DetachedInode.class).size() > 0);
    }
    while (id(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)) == 1) {
      assertTrue(fixture.store().rows().size() > 0);
    }
  }

  private long id(Command command) {
    return fixture.runOk(command).ids().get(0);
  }

  private long counter(Counter.Kind kind) {
    return fixture.store().counter(kind, NAMESPACE);
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  @Test
  void treeIsRestoredUnchangedInOneCommand() {
    long session = fixture.openSession(ALICE);
    fixture.mkdir(ALICE, "d", 0750);
    fixture.mkdir(ALICE, "d/sub", 0755);
    Inode file = fixture.createFile(ALICE, "d/sub/f", 0640);
    fixture.runOk(
        fixture.commit(
            ALICE,
            session,
            file,
            fixture.writtenChunk(
                session, fixture.allocateChunks(ALICE, session, 1).get(0), 0, 70, 3)));
    Inode before = fixture.stat("d");

    long entryId = trash.remove(ALICE, "d");
    assertFalse(fixture.exists("d"));
    assertEquals(0, fixture.stat("").children());
    assertEquals(
        List.of(), fixture.store().all(DetachedInode.class), "nothing is queued for purging");

    Outcome.Done restored = fixture.runOk(trash.restore(ALICE, entryId));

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
  void individuallyDeletedEntriesAreRestoredParentFirst() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long file = fixture.runOk(new Unlink(fixture.tick(), ALICE, at("d/f"))).ids().get(1);
    long directory =
        fixture.runOk(new RemoveDirectory(fixture.tick(), ALICE, at("d"))).ids().get(1);
    assertEquals(List.of("/d", "/d/f"), trash.list(ALICE, "/d"));

    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(ALICE, file));
    fixture.runOk(trash.restore(ALICE, directory));
    fixture.runOk(trash.restore(ALICE, file));

    assertEquals(1, fixture.stat("d").children());
    assertTrue(fixture.exists("d/f"));
  }

  @Test
  void fileOfDeletedDirectoryCanBeRestoredElsewhere() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "other", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    trash.remove(ALICE, "d");

    fixture.runOk(trash.restore(ALICE, file, "other/g"));

    assertTrue(fixture.exists("other/g"));
  }

  @Test
  void restoreDoesNotOverwriteExistingEntry() {
    fixture.createFile(ALICE, "f", 0644);
    long entryId = trash.remove(ALICE, "f");
    Inode next = fixture.createFile(ALICE, "f", 0600);

    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, trash.restore(ALICE, entryId));

    assertEquals(next.id(), fixture.stat("f").id());
    fixture.runOk(trash.restore(ALICE, entryId, "f.old"));
    assertEquals(0644, fixture.stat("f.old").ownership().mode());
  }

  @Test
  void fileReplacedByRenameCanBeRestored() {
    Inode old = fixture.createFile(ALICE, "report", 0644);
    fixture.createFile(ALICE, "draft", 0644);
    Rename rename =
        new Rename(fixture.tick(), ALICE, at("draft"), at("report"), Rename.RenameMode.REPLACE);

    long entryId = fixture.runOk(rename).ids().get(1);
    fixture.runOk(trash.restore(ALICE, entryId, "report.old"));

    assertEquals(old.id(), fixture.stat("report.old").id());
  }

  @Test
  void onlyLastHardLinkIsTrashed() {
    fixture.createFile(ALICE, "one", 0644);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("one"), at("other")));

    assertEquals(0, trash.remove(ALICE, "one"));
    assertEquals(1, fixture.stat("other").links());
    long entryId = trash.remove(ALICE, "other");
    assertEquals(List.of("/other"), trash.list(ALICE, ""));
    fixture.runOk(trash.restore(ALICE, entryId));
    assertEquals(1, fixture.stat("other").links());
  }

  @Test
  void deletionIsImmediateIfTrashIsDisabledOrSkipped() {
    fixture.createFile(ALICE, "f", 0644);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("f"), /* skipTrash= */ true));
    trash.setRetention(0);
    fixture.createFile(ALICE, "g", 0644);
    assertEquals(0, trash.remove(ALICE, "g"));

    assertEquals(List.of(), fixture.store().all(TrashedInode.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void onlyEntriesPastRetentionExpire() {
    fixture.mkdir(ALICE, "d", 0755);
    for (int i = 0; i < 20; i++) {
      fixture.createFile(ALICE, "d/f" + i, 0644);
    }
    fixture.createFile(ALICE, "young", 0644);
    trash.remove(ALICE, "d");
    long later = fixture.tick();
    long recent = trash.remove(ALICE, "young");
    assertEquals(23, counter(Counter.Kind.INODES_LIVE), "trash entries count toward usage");

    assertEquals(Optional.empty(), ExpireTrash.nextStep(fixture.store(), namespace(), later));
    ExpireTrash due =
        ExpireTrash.nextStep(fixture.store(), namespace(), later + HOUR_NANOS).orElseThrow();
    expire(due.beforeNanos());

    assertEquals(2, counter(Counter.Kind.INODES_LIVE));
    fixture.runOk(trash.restore(ALICE, recent));
    assertTrue(
        ExpireTrash.nextStep(fixture.store(), namespace(), later).isPresent(),
        "one more step records the trim position");
    expire(0);
    assertEquals(
        Optional.empty(), ExpireTrash.nextStep(fixture.store(), namespace(), Long.MAX_VALUE));
  }

  @Test
  void disablingTrashExpiresAllEntries() {
    fixture.createFile(ALICE, "f", 0644);
    trash.remove(ALICE, "f");
    trash.setRetention(0);

    expire(
        ExpireTrash.nextStep(fixture.store(), namespace(), fixture.tick())
            .orElseThrow()
            .beforeNanos());

    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void emptyingTrashFreesQuota() {
    fixture.runOk(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 3)));
    fixture.createFile(ALICE, "a", 0644);
    fixture.createFile(ALICE, "b", 0644);
    long entryId = trash.remove(ALICE, "a");
    fixture.assertRejected(
        ErrorCode.QUOTA_EXCEEDED,
        fixture.create(ALICE, "c", 0644, new AllocationRequest(0, 0, 0, List.of(), 0)));
    fixture.runOk(trash.restore(ALICE, entryId)); // does not increase usage

    assertEquals(1, trash.empty(ALICE, trash.remove(ALICE, "a"), 77L));
    assertEquals(0, id(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)));

    fixture.createFile(ALICE, "c", 0644);
  }

  @Test
  void filesInTrashedTreeAreUnreachable() {
    fixture.mkdir(ALICE, "d", 0755);
    InodeId file = fixture.createFile(ALICE, "d/f", 0644).id();
    assertTrue(isReachable(file));
    long entryId = trash.remove(ALICE, "d");
    assertFalse(isReachable(file));
    fixture.runOk(trash.restore(ALICE, entryId));
    assertTrue(isReachable(file));
  }

  private boolean isReachable(InodeId id) {
    Inode inode = fixture.store().get(Inode.key(NAMESPACE, id)).orElseThrow();
    return new PathWalk(fixture.store(), ALICE).isReachable(inode);
  }

  @Test
  void overlongPathIsListedAsBareName() {
    String deep = "";
    for (int i = 0; i < 20; i++) {
      deep += "n".repeat(250);
      fixture.mkdir(ALICE, deep, 0755);
      deep += "/";
    }
    fixture.createFile(ALICE, deep + "f", 0644);
    trash.remove(ALICE, deep + "f");
    assertEquals(List.of("f"), trash.list(ALICE, ""));
  }

  @Test
  void directoryAndItsDeletedChildCanBeEmptiedTogether() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    long directory = trash.remove(ALICE, "d");

    assertEquals(2, trash.empty(ALICE, directory, file));
  }

  @Test
  void retriedRestoreIsAppliedOnce() {
    long session = fixture.openSession(ALICE);
    fixture.createFile(ALICE, "f", 0644);
    long entryId = trash.remove(ALICE, "f");
    Submission request =
        new Submission(
            ALICE, Optional.of(new RequestKey(session, 1, 1, 0)), trash.restore(ALICE, entryId));

    Outcome first = fixture.submit(request);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("f"), /* skipTrash= */ true));

    assertEquals(first, fixture.submit(request));
    assertFalse(fixture.exists("f"));
  }

  @Test
  void writesToTrashedOpenFileSurviveRestore() {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "log", 0644);
    long entryId = trash.remove(ALICE, "log");
    fixture.runOk(
        fixture.commit(
            ALICE,
            session,
            file,
            fixture.writtenChunk(
                session, fixture.allocateChunks(ALICE, session, 1).get(0), 0, 5, 3)));

    fixture.runOk(trash.restore(ALICE, entryId));

    assertEquals(5, fixture.stat("log").size());
  }

  @Test
  void feedReportsDeletionAndRestore() throws RejectedException {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long cursor = FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();
    fixture.runOk(trash.restore(ALICE, trash.remove(ALICE, "d")));

    assertEquals(List.of("REMOVED d", "CREATED d"), events(cursor));
  }

  @Test
  void feedReportsChangesAfterRestoreInSameBatch() throws RejectedException {
    long session = fixture.openSession(ALICE);
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/sub", 0755);
    Inode open = fixture.createFile(ALICE, "d/sub/f", 0644);
    long entryId = trash.remove(ALICE, "d");
    long cursor = FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();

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
            trash.restore(ALICE, entryId),
            new MakeDirectory(fixture.tick(), ALICE, at("d/sub/new"), Mode.of(0755)))) {
      assertInstanceOf(
          Outcome.Done.class, batch.execute(new Submission(ALICE, Optional.empty(), command)));
    }
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());

    assertEquals(List.of("CREATED d", "CREATED d/sub/new"), events(cursor));
  }

  private List<String> events(long cursor) throws RejectedException {
    return new FollowFeed(BOB, NAMESPACE, InodeId.ROOT, cursor, 10)
        .execute(fixture.store()).events().stream()
            .map(event -> event.kind() + " " + event.path().path())
            .toList();
  }

  @Test
  void retentionUpdateRequiresAdministratorAndValidArguments() {
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.trash(ALICE, "demo", 5));
    fixture.assertRejected(ErrorCode.NOT_FOUND, NamespaceUpdates.trash(ADMIN, "nowhere", 5));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, NamespaceUpdates.trash(ADMIN, "demo", -1));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.trash(ADMIN, "demo", Duration.ofDays(3650).toSeconds() + 1));
  }
}
