package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.query.FollowFeed.EntryPath;
import io.skerry.metadata.query.FollowFeed.VisibleEvent;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Tests which change feed events each command emits and which users see them. The simulation
/// checks completeness by maintaining a mirror of the tree from the feed.
final class FeedTest {
  private final MetadataFixture fixture = new MetadataFixture();

  private long cursor() {
    return FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();
  }

  private FollowFeed.Page page(Caller caller, InodeId root, long after) throws RejectedException {
    return new FollowFeed(caller, NAMESPACE, root, after, 1_000).execute(fixture.store());
  }

  private List<String> visibleEvents(Caller caller, InodeId root, long after) {
    try {
      return page(caller, root, after).events().stream().map(FeedTest::format).toList();
    } catch (RejectedException e) {
      throw new AssertionError(e.text(), e);
    }
  }

  private static String format(VisibleEvent event) {
    String from = event.from().map(EntryPath::path).map(path -> path + " > ").orElse("");
    return event.kind().name().toLowerCase(Locale.ROOT) + " " + from + event.path().path();
  }

  private void rename(String from, String to, Rename.RenameMode mode) {
    fixture.runOk(new Rename(fixture.tick(), ALICE, at(from), at(to), mode));
  }

  private void chmod(String path, int mode) {
    fixture.runOk(
        new SetAttributes(
            fixture.tick(),
            ALICE,
            at(path),
            new AttributeChange(
                OptionalInt.of(mode),
                OptionalInt.empty(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                /* atimeNow= */ false,
                /* mtimeNow= */ false)));
  }

  @Test
  void replacingRenameEmitsRemovalFirst() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/a", 0644);
    fixture.createFile(ALICE, "b", 0644);
    long cursor = cursor();

    rename("d/a", "b", Rename.RenameMode.REPLACE);

    assertEquals(List.of("removed b", "moved d/a > b"), visibleEvents(ADMIN, InodeId.ROOT, cursor));
  }

  @Test
  void exchangeEmitsEventForBothEntries() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "a", 0644);
    long cursor = cursor();

    rename("d", "a", Rename.RenameMode.EXCHANGE);

    assertEquals(
        List.of("exchanged d > a", "exchanged a > d"), visibleEvents(ADMIN, InodeId.ROOT, cursor));
  }

  @Test
  void changeIsReportedForEveryHardLink() {
    Inode one = fixture.mkdir(ALICE, "one", 0755);
    Inode other = fixture.mkdir(ALICE, "other", 0755);
    fixture.createFile(ALICE, "one/f", 0644);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("one/f"), at("other/g")));
    long cursor = cursor();

    chmod("one/f", 0600);

    assertEquals(List.of("attributes f"), visibleEvents(ADMIN, one.id(), cursor));
    assertEquals(List.of("attributes g"), visibleEvents(ADMIN, other.id(), cursor));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("one/f")));
    long later = cursor();
    chmod("other/g", 0644);
    assertEquals(List.of("attributes other/g"), visibleEvents(ADMIN, InodeId.ROOT, later));
  }

  @Test
  void movesAcrossWatchedRootAppearAsCreateAndRemove() {
    Inode watched = fixture.mkdir(ALICE, "watched", 0755);
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long cursor = cursor();

    rename("d", "watched/d", Rename.RenameMode.REPLACE);
    rename("watched", "elsewhere", Rename.RenameMode.REPLACE);
    fixture.createFile(ALICE, "elsewhere/d/g", 0644);
    rename("elsewhere/d", "d", Rename.RenameMode.REPLACE);

    assertEquals(
        List.of("created d", "moved  > ", "created d/g", "removed d"),
        visibleEvents(ADMIN, watched.id(), cursor));
  }

  @Test
  void eventsInBatchUsePathsAtTimeOfChange() {
    fixture.mkdir(ALICE, "d", 0755);
    long cursor = cursor();
    Batch batch = new Batch(fixture.store());
    for (Command command :
        List.of(
            new MakeDirectory(fixture.tick(), ALICE, at("d/one"), Mode.of(0755)),
            new Rename(fixture.tick(), ALICE, at("d"), at("e"), Rename.RenameMode.REPLACE),
            new MakeDirectory(fixture.tick(), ALICE, at("e/two"), Mode.of(0755)))) {
      batch.execute(new Submission(ALICE, Optional.empty(), command));
    }
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());

    assertEquals(
        List.of("created d/one", "moved d > e", "created e/two"),
        visibleEvents(ADMIN, InodeId.ROOT, cursor));
    assertEquals(1, fixture.store().scan(FeedBatch.after(NAMESPACE, cursor), 10).size());
  }

  @Test
  void treeDeletionEmitsOneEventAndPurgeEmitsNone() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/e", 0755);
    fixture.createFile(ALICE, "d/e/f", 0644);
    long cursor = cursor();

    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    while (fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      // Repeat until the purge is complete.
    }

    assertEquals(List.of("removed d"), visibleEvents(ADMIN, InodeId.ROOT, cursor));
  }

  @Test
  void eventsRequireListPermission() throws RejectedException {
    fixture.mkdir(ALICE, "private", 0700);
    fixture.mkdir(ALICE, "open", 0755);
    long cursor = cursor();
    fixture.createFile(ALICE, "private/secret", 0644);
    fixture.createFile(ALICE, "open/f", 0644);
    rename("private/secret", "open/told", Rename.RenameMode.REPLACE);
    rename("open/f", "private/f", Rename.RenameMode.REPLACE);

    List<String> visibleToBob = List.of("created open/f", "created open/told", "removed open/f");
    assertEquals(visibleToBob, visibleEvents(BOB, InodeId.ROOT, cursor));

    // An event is visible only if access was allowed when it occurred and is still allowed.
    chmod("private", 0755);
    assertEquals(
        List.of("attributes private"), visibleEvents(BOB, InodeId.ROOT, cursor).subList(3, 4));
    chmod("open", 0700);
    assertEquals(
        List.of("attributes private", "attributes open"), visibleEvents(BOB, InodeId.ROOT, cursor));

    // Deleting the directory does not reveal its hidden events.
    chmod("private", 0700);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("private")));
    assertEquals(
        List.of("attributes private", "attributes open", "attributes private", "removed private"),
        visibleEvents(BOB, InodeId.ROOT, cursor));
  }

  @Test
  void cursorOutsideRetainedRangeExpires() throws RejectedException {
    long cursor = cursor();
    for (int i = 0; i < 10; i++) {
      fixture.createFile(ALICE, "f" + i, 0644);
    }
    FeedRetention retention = new FeedRetention(Long.MAX_VALUE / 2, 6);
    assertEquals(cursor + 4, retention.trimPosition(fixture.store(), NAMESPACE, fixture.tick()));
    fixture.runOk(new TrimFeed(NAMESPACE, cursor + 4));

    RejectedException expired =
        assertThrows(RejectedException.class, () -> page(ADMIN, InodeId.ROOT, cursor + 3));
    assertEquals(ErrorCode.CURSOR_EXPIRED, expired.code());
    assertEquals(6, page(ADMIN, InodeId.ROOT, cursor + 4).events().size());
    assertEquals(6, fixture.store().all(FeedBatch.class).size());
    assertEquals(
        ErrorCode.CURSOR_EXPIRED,
        assertThrows(RejectedException.class, () -> page(ADMIN, InodeId.ROOT, cursor + 11)).code());
  }

  @Test
  void eventsAreTrimmedByAge() {
    for (int i = 0; i < 50; i++) {
      fixture.createFile(ALICE, "f" + i, 0644);
    }
    long middle = cursor();
    long cutoff = fixture.tick();
    for (int i = 50; i < 60; i++) {
      fixture.createFile(ALICE, "f" + i, 0644);
    }
    long now = fixture.tick();

    assertEquals(
        middle,
        new FeedRetention(now - cutoff, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
    assertEquals(0, new FeedRetention(now, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
    assertEquals(
        cursor(), new FeedRetention(-1, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
  }

  @Test
  void deletionOfWatchedRootIsDeliveredBeforeStaleError() throws RejectedException {
    Inode watched = fixture.mkdir(ALICE, "w", 0755);
    long cursor = cursor();
    fixture.createFile(ALICE, "w/f", 0644);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("w")));

    FollowFeed.Page page = page(ADMIN, watched.id(), cursor);

    assertEquals(
        List.of("created f", "removed "), page.events().stream().map(FeedTest::format).toList());
    RejectedException stale =
        assertThrows(RejectedException.class, () -> page(ADMIN, watched.id(), page.last()));
    assertEquals(ErrorCode.STALE, stale.code());
  }

  @Test
  void eventsOfDeletedTreeAreStillDelivered() {
    fixture.mkdir(ALICE, "t", 0755);
    Inode inner = fixture.mkdir(ALICE, "t/a", 0755);
    long cursor = cursor();
    fixture.createFile(ALICE, "t/a/f", 0644);
    new TrashFixture(fixture).remove(ALICE, "t");
    assertEquals(List.of("created t/a/f", "removed t"), visibleEvents(ALICE, InodeId.ROOT, cursor));
    assertEquals(List.of("created f"), visibleEvents(ALICE, inner.id(), cursor));
  }

  private void allowBob(String path, int otherUserPermissions) {
    List<Acl.Entry> acl =
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 7),
            new Acl.Entry(Acl.Tag.USER, BOB.uid(), 5),
            new Acl.Entry(Acl.Tag.USER, 4711, otherUserPermissions),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 0),
            new Acl.Entry(Acl.Tag.MASK, 0, 5),
            new Acl.Entry(Acl.Tag.OTHER, 0, 0));
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at(path), false, acl));
  }

  @Test
  void cursorExpiresIfEventDependsOnReplacedAcl() {
    fixture.mkdir(ALICE, "d", 0700);
    Inode other = fixture.mkdir(ALICE, "other", 0755);
    allowBob("d", 0);
    long cursor = cursor();
    fixture.createFile(ALICE, "d/f", 0644);
    assertEquals(List.of("created d/f"), visibleEvents(BOB, InodeId.ROOT, cursor));

    allowBob("d", 5);

    RejectedException expired =
        assertThrows(RejectedException.class, () -> page(BOB, InodeId.ROOT, cursor));
    assertEquals(ErrorCode.CURSOR_EXPIRED, expired.code());
    assertEquals(List.of(), visibleEvents(BOB, other.id(), cursor));
    chmod("d", 0700);
    assertEquals(List.of("attributes d", "attributes d"), visibleEvents(BOB, InodeId.ROOT, cursor));
  }

  @Test
  void longPathsShortenPages() throws RejectedException {
    String deep = "d";
    fixture.mkdir(ALICE, deep, 0755);
    for (int i = 0; i < 15; i++) {
      deep += "/" + "n".repeat(250);
      fixture.mkdir(ALICE, deep, 0755);
    }
    long cursor = cursor();
    for (int i = 0; i < 400; i++) {
      fixture.createFile(ALICE, deep + "/" + i, 0644);
    }

    FollowFeed.Page first = page(ADMIN, InodeId.ROOT, cursor);

    assertTrue(first.lag() > 0);
    assertEquals(
        400, first.events().size() + page(ADMIN, InodeId.ROOT, first.last()).events().size());
  }
}
