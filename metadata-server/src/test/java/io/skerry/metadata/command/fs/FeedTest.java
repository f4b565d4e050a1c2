package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.TrashScene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.Inode;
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

/// What the change feed says of each command, and to whom. That it says everything is shown by the
/// simulation, where a copy of the tree is kept by it.
final class FeedTest {
  private final Scene fixture = new Scene();

  private long place() {
    return FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();
  }

  private FollowFeed.Page page(Caller caller, InodeId root, long after) throws RejectedException {
    return new FollowFeed(caller, NAMESPACE, root, after, 1_000).execute(fixture.store());
  }

  private List<String> seen(Caller caller, InodeId root, long after) {
    try {
      return page(caller, root, after).events().stream().map(FeedTest::text).toList();
    } catch (RejectedException e) {
      throw new AssertionError(e.text(), e);
    }
  }

  private static String text(VisibleEvent seen) {
    String from = seen.from().map(EntryPath::path).map(path -> path + " > ").orElse("");
    return seen.kind().name().toLowerCase(Locale.ROOT) + " " + from + seen.path().path();
  }

  private void rename(String from, String to, Rename.RenameMode over) {
    fixture.done(new Rename(fixture.tick(), ALICE, at(from), at(to), over));
  }

  private void mode(String path, int mode) {
    fixture.done(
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
  void aRenameOverSomethingRemovesThatFirst() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/a", 0644);
    fixture.file(ALICE, "b", 0644);
    long place = place();

    rename("d/a", "b", Rename.RenameMode.REPLACE);

    assertEquals(List.of("removed b", "moved d/a > b"), seen(ADMIN, InodeId.ROOT, place));
  }

  @Test
  void anExchangeIsToldForBoth() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "a", 0644);
    long place = place();

    rename("d", "a", Rename.RenameMode.EXCHANGE);

    assertEquals(List.of("exchanged d > a", "exchanged a > d"), seen(ADMIN, InodeId.ROOT, place));
  }

  @Test
  void aChangeOfAFileIsToldForEachOfItsNames() {
    Inode one = fixture.directory(ALICE, "one", 0755);
    Inode other = fixture.directory(ALICE, "other", 0755);
    fixture.file(ALICE, "one/f", 0644);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("one/f"), at("other/g")));
    long place = place();

    mode("one/f", 0600);

    assertEquals(List.of("attributes f"), seen(ADMIN, one.id(), place));
    assertEquals(List.of("attributes g"), seen(ADMIN, other.id(), place));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("one/f")));
    long later = place();
    mode("other/g", 0644);
    assertEquals(List.of("attributes other/g"), seen(ADMIN, InodeId.ROOT, later));
  }

  @Test
  void whoWatchesADirectorySeesWhatComesAndGoes() {
    Inode watched = fixture.directory(ALICE, "watched", 0755);
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long place = place();

    rename("d", "watched/d", Rename.RenameMode.REPLACE);
    rename("watched", "elsewhere", Rename.RenameMode.REPLACE);
    fixture.file(ALICE, "elsewhere/d/g", 0644);
    rename("elsewhere/d", "d", Rename.RenameMode.REPLACE);

    assertEquals(
        List.of("created d", "moved  > ", "created d/g", "removed d"),
        seen(ADMIN, watched.id(), place));
  }

  @Test
  void aBatchTellsOfEachMomentAsItWas() {
    fixture.directory(ALICE, "d", 0755);
    long place = place();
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
        List.of("created d/one", "moved d > e", "created e/two"), seen(ADMIN, InodeId.ROOT, place));
    assertEquals(1, fixture.store().scan(FeedBatch.after(NAMESPACE, place), 10).size());
  }

  @Test
  void aTreeIsRemovedByOneEventAndItsPurgeByNone() {
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "d/e", 0755);
    fixture.file(ALICE, "d/e/f", 0644);
    long place = place();

    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("d")));
    while (fixture.done(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      // goes on
    }

    assertEquals(List.of("removed d"), seen(ADMIN, InodeId.ROOT, place));
  }

  @Test
  void whoMayNotListADirectoryDoesNotLearnWhatHappensInIt() throws RejectedException {
    fixture.directory(ALICE, "private", 0700);
    fixture.directory(ALICE, "open", 0755);
    long place = place();
    fixture.file(ALICE, "private/secret", 0644);
    fixture.file(ALICE, "open/f", 0644);
    rename("private/secret", "open/told", Rename.RenameMode.REPLACE);
    rename("open/f", "private/f", Rename.RenameMode.REPLACE);

    List<String> bobs = List.of("created open/f", "created open/told", "removed open/f");
    assertEquals(bobs, seen(BOB, InodeId.ROOT, place));

    // What is allowed now was not then; what was allowed then must still be.
    mode("private", 0755);
    assertEquals(List.of("attributes private"), seen(BOB, InodeId.ROOT, place).subList(3, 4));
    mode("open", 0700);
    assertEquals(List.of("attributes private", "attributes open"), seen(BOB, InodeId.ROOT, place));

    // Nor does a directory that is gone tell what it kept.
    mode("private", 0700);
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("private")));
    assertEquals(
        List.of("attributes private", "attributes open", "attributes private", "removed private"),
        seen(BOB, InodeId.ROOT, place));
  }

  @Test
  void whoFallsBehindWhatIsKeptIsTold() throws RejectedException {
    long place = place();
    for (int i = 0; i < 10; i++) {
      fixture.file(ALICE, "f" + i, 0644);
    }
    FeedRetention six = new FeedRetention(Long.MAX_VALUE / 2, 6);
    assertEquals(place + 4, six.trimPosition(fixture.store(), NAMESPACE, fixture.tick()));
    fixture.done(new TrimFeed(NAMESPACE, place + 4));

    RejectedException lost =
        assertThrows(RejectedException.class, () -> page(ADMIN, InodeId.ROOT, place + 3));
    assertEquals(ErrorCode.CURSOR_EXPIRED, lost.code());
    assertEquals(6, page(ADMIN, InodeId.ROOT, place + 4).events().size());
    assertEquals(6, fixture.store().all(FeedBatch.class).size());
    assertEquals(
        ErrorCode.CURSOR_EXPIRED,
        assertThrows(RejectedException.class, () -> page(ADMIN, InodeId.ROOT, place + 11)).code());
  }

  @Test
  void eventsGoWhenTheyAreOld() {
    for (int i = 0; i < 50; i++) {
      fixture.file(ALICE, "f" + i, 0644);
    }
    long middle = place();
    long then = fixture.tick();
    for (int i = 50; i < 60; i++) {
      fixture.file(ALICE, "f" + i, 0644);
    }
    long now = fixture.tick();

    assertEquals(
        middle, new FeedRetention(now - then, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
    assertEquals(0, new FeedRetention(now, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
    assertEquals(
        place(), new FeedRetention(-1, 1_000).trimPosition(fixture.store(), NAMESPACE, now));
  }

  @Test
  void whatIsWatchedAndGoneIsToldFirst() throws RejectedException {
    Inode watched = fixture.directory(ALICE, "w", 0755);
    long place = place();
    fixture.file(ALICE, "w/f", 0644);
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("w")));

    FollowFeed.Page page = page(ADMIN, watched.id(), place);

    assertEquals(
        List.of("created f", "removed "), page.events().stream().map(FeedTest::text).toList());
    RejectedException gone =
        assertThrows(RejectedException.class, () -> page(ADMIN, watched.id(), page.last()));
    assertEquals(ErrorCode.STALE, gone.code());
  }

  @Test
  void whatHasHappenedInATreeIsToldAfterItWasRemoved() {
    fixture.directory(ALICE, "t", 0755);
    Inode inner = fixture.directory(ALICE, "t/a", 0755);
    long place = place();
    fixture.file(ALICE, "t/a/f", 0644);
    new TrashScene(fixture).remove(ALICE, "t");
    assertEquals(List.of("created t/a/f", "removed t"), seen(ALICE, InodeId.ROOT, place));
    assertEquals(List.of("created f"), seen(ALICE, inner.id(), place));
  }

  private void allowBob(String path, int others) {
    List<Acl.Entry> list =
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 7),
            new Acl.Entry(Acl.Tag.USER, BOB.uid(), 5),
            new Acl.Entry(Acl.Tag.USER, 4711, others),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 0),
            new Acl.Entry(Acl.Tag.MASK, 0, 5),
            new Acl.Entry(Acl.Tag.OTHER, 0, 0));
    fixture.done(new SetAcl(fixture.tick(), ALICE, at(path), false, list));
  }

  @Test
  void whoMayHaveMissedSomethingUnderAnEarlierListIsTold() {
    fixture.directory(ALICE, "d", 0700);
    Inode other = fixture.directory(ALICE, "other", 0755);
    allowBob("d", 0);
    long place = place();
    fixture.file(ALICE, "d/f", 0644);
    assertEquals(List.of("created d/f"), seen(BOB, InodeId.ROOT, place));

    allowBob("d", 5);

    RejectedException lost =
        assertThrows(RejectedException.class, () -> page(BOB, InodeId.ROOT, place));
    assertEquals(ErrorCode.CURSOR_EXPIRED, lost.code());
    assertEquals(List.of(), seen(BOB, other.id(), place));
    mode("d", 0700);
    assertEquals(List.of("attributes d", "attributes d"), seen(BOB, InodeId.ROOT, place));
  }

  @Test
  void longPathsMakeShortPages() throws RejectedException {
    String deep = "d";
    fixture.directory(ALICE, deep, 0755);
    for (int i = 0; i < 15; i++) {
      deep += "/" + "n".repeat(250);
      fixture.directory(ALICE, deep, 0755);
    }
    long place = place();
    for (int i = 0; i < 400; i++) {
      fixture.file(ALICE, deep + "/" + i, 0644);
    }

    FollowFeed.Page first = page(ADMIN, InodeId.ROOT, place);

    assertTrue(first.lag() > 0);
    assertEquals(
        400, first.events().size() + page(ADMIN, InodeId.ROOT, first.last()).events().size());
  }
}
