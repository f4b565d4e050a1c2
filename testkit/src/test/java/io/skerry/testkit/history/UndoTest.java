package io.skerry.testkit.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ActivityFilter;
import io.skerry.client.ActivityTotals;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileActivity;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.transfer.undo.SkippedChange;
import io.skerry.transfer.undo.Undo;
import io.skerry.transfer.undo.UndoStep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Alice finds and undoes what bob did to their shared directory.
@ExtendWith(SharedCluster.class)
class UndoTest {
  private final TeamFolder team;
  private final Skerry alice;
  private final Skerry bob;
  private final Map<String, String> skipped = new TreeMap<>();

  UndoTest(LocalCluster cluster) throws IOException {
    team = new TeamFolder(cluster);
    alice = team.alice;
    bob = team.bob;
    alice.files().createDirectory(team.path("docs"), 0755);
    for (String name : List.of("a", "b", "docs/c", "docs/d")) {
      team.write(alice, name, "old " + name);
    }
  }

  @AfterEach
  void disconnect() {
    team.close();
  }

  private Undo.Result undo(Skerry user, ActivityFilter filter) throws IOException {
    skipped.clear();
    Undo undo = Undo.plan(user, team.top, filter);
    Undo.Listener listener =
        it -> skipped.put(it.path().replace(team.top + "/", ""), it.reason() + " " + it.detail());
    undo.skipped().forEach(listener::skipped);
    return undo.run(listener);
  }

  private List<String> activity(Skerry user, String path, ActivityFilter filter)
      throws IOException {
    return user.files().activity().list(path, filter, 0, 100).entries().stream()
        .map(it ->
            (it.author().user() + " " + it.action() + " " + it.path()).replace(team.top + "/", ""))
        .toList();
  }

  @Test
  void activityNamesUsersAndDevicesAndOmitsWhatTheCallerCannotList() throws IOException {
    ActivityFilter recent = team.from("");
    bob.files().createDirectory(team.path("secret"), 0700);
    bob.files().createDirectory(team.path("secret/plans"), 0755);
    team.move(bob, "a", "e");
    team.move(bob, "docs/c", "b");
    bob.files().delete(team.path("e"));
    alice.files().setMode(team.path("docs/d"), 0640);
    alice.files().touch(team.path("docs/d"));

    assertEquals(
        List.of(
            "alice permissions docs/d",
            "bob deleted e",
            "bob replaced b",
            "bob renamed e",
            "bob created secret"),
        activity(alice, team.top, recent));
    assertEquals(
        List.of("bob deleted e", "bob renamed e"), activity(alice, team.path("e"), recent));
    assertTrue(activity(bob, team.top, recent).contains("bob created secret/plans"));
    assertThrows(SkerryException.class, () -> activity(alice, team.path("secret/plans"), recent));
    assertThrows(SkerryException.class, () -> activity(alice, team.path("misspelled"), recent));

    ActivityTotals bobs = alice.files().activity().summarize(team.top, recent).get(1);
    assertEquals(
        List.of(1L, 1L, 1L, 1L),
        List.of(bobs.created(), bobs.edited(), bobs.renamed(), bobs.deleted()));
    FileActivity.Page first = alice.files().activity().list(team.top, recent, 0, 2);
    assertEquals(
        3, alice.files().activity().list(team.top, recent, first.next(), 100).entries().size());
  }

  @Test
  void reversesAnAttackAndThenItself() throws IOException {
    Map<String, String> before = team.tree();
    FileStatus original = alice.files().stat(team.path("a"));
    ActivityFilter attack = team.from("bob");
    team.write(bob, "a", "encrypted");
    team.move(bob, "a", "a.locked");
    team.write(bob, "b.tmp", "encrypted");
    team.move(bob, "b.tmp", "b");
    team.write(bob, "docs/c.locked", "encrypted");
    bob.files().delete(team.path("docs/c"));
    bob.files().truncate(team.path("docs/d"), 0);
    team.move(bob, "docs", "gone");
    bob.files().createDirectory(team.path("ransom"), 0755);
    team.write(bob, "ransom/note", "pay");
    Map<String, String> attacked = team.tree();

    Undo.Result result = undo(alice, attack);
    assertEquals(before, team.tree());
    assertEquals(Map.of(), skipped);
    FileStatus restored = alice.files().stat(team.path("a"));
    assertEquals(
        List.of(original.inode(), original.mtime()), List.of(restored.inode(), restored.mtime()));
    assertEquals(Map.of(), undo(alice, attack).done());

    undo(alice, result.redo());
    assertEquals(attacked, team.tree());
    undo(alice, attack);
    assertEquals(before, team.tree());
  }

  @Test
  void aWriterUndoesEditsOfFilesThatOthersOwn() throws IOException {
    Map<String, String> before = team.tree();
    ActivityFilter mistake = team.from("bob");
    team.write(bob, "a", "wrong");
    team.write(bob, "docs/c", "wrong");
    team.move(bob, "docs/c", "c");
    bob.files().truncate(team.path("b"), 0);

    undo(bob, mistake);

    assertEquals(Map.of(), skipped);
    assertEquals(before, team.tree());
  }

  @Test
  void aWriterGetsNoContentBackThatWasPrivate() throws IOException {
    alice.files().setMode(team.path("a"), 0600);
    ActivityFilter edit = team.from("alice");
    team.write(alice, "a", "without the secret");
    alice.files().setMode(team.path("a"), 0644);

    undo(bob, edit);

    assertEquals("without the secret", team.tree().get("a"));
    assertTrue(skipped.getOrDefault("a", "").startsWith("refused"), skipped.toString());
  }

  @Test
  void aPrivateDirectoryDoesNotShowWhatWasMovedIntoIt() throws IOException {
    alice.files().createDirectory(team.path("closed"), 0700);
    ActivityFilter recent = team.from("");
    team.move(alice, "a", "closed/a");
    assertEquals(List.of(), activity(bob, team.path("closed"), recent));
    assertEquals(List.of("alice moved-out a"), activity(bob, team.top, recent));
  }

  @Test
  void keepsAndListsWhatOthersDidLater() throws IOException {
    ActivityFilter attack = team.from("bob");
    team.write(bob, "a", "bob's");
    team.write(alice, "a", "alice's");
    bob.files().delete(team.path("b"));
    team.write(alice, "b", "new b");
    team.write(bob, "docs/c", "first");
    team.write(alice, "docs/c", "second");
    team.write(bob, "docs/c", "third");
    bob.files().createDirectory(team.path("new"), 0755);
    team.write(alice, "new/kept", "kept");

    undo(alice, attack);
    assertEquals(
        Map.of(
            "a",
            "alice's",
            "b",
            "new b",
            "docs",
            "/",
            "docs/c",
            "second",
            "docs/d",
            "old docs/d",
            "new",
            "/",
            "new/kept",
            "kept"),
        team.tree());
    assertEquals(
        Map.of(
            "a",
            "changed-later alice",
            "b",
            "name-in-use ",
            "docs/c",
            "changed-later alice",
            "new",
            "not-empty "),
        skipped);
  }

  @Test
  void resumesOwnChangesAfterAnInterruption() throws IOException {
    Map<String, String> before = team.tree();
    ActivityFilter mistake = team.from("alice");
    team.write(alice, "a", "wrong");
    alice
        .files()
        .createAll(
            IntStream.range(0, 1_100)
                .mapToObj(i -> NewEntry.directory(team.path("d" + i), EntryAttributes.ofMode(0755)))
                .toList());
    Undo first = Undo.plan(alice, team.top, mistake);
    assertThrows(
        CancellationException.class,
        () ->
            first.run(
                new Undo.Listener() {
                  @Override
                  public void advanced(UndoStep step) {
                    throw new CancellationException();
                  }

                  @Override
                  public void skipped(SkippedChange change) {}
                }));

    assertEquals(
        Map.of(UndoStep.Action.DELETE, 76L, UndoStep.Action.REVERT, 1L),
        undo(alice, mistake).done());
    assertEquals(before, team.tree());
    assertEquals(Map.of(), skipped);
  }

  @Test
  void followsATreeThatWasMovedAwayAndHandlesLinksAndExchanges() throws IOException {
    String outside = "/" + team.namespace + "/elsewhere";
    alice.files().createLink(team.path("link"), team.path("a"));
    Map<String, String> before = team.tree();
    ActivityFilter attack = team.from("admin");
    FileSystem files = team.admin.files();
    files.rename(team.path("docs"), outside, false);
    Contents.overwrite(files, outside + "/c", "encrypted".getBytes(UTF_8));
    files.delete(team.path("link"));
    files.exchange(team.path("a"), team.path("b"));
    files.createLink(team.path("another"), team.path("a"));

    assertEquals(List.of("admin moved-out docs"), activity(alice, team.path("docs"), attack));
    Undo.Result result = undo(team.admin, attack);
    assertEquals(before, team.tree());
    assertEquals(Map.of(), skipped);
    assertEquals(2, files.stat(team.path("a")).links());
    assertEquals(Map.of(), undo(team.admin, attack).done(), result::toString);
  }

  @Test
  void aSnapshotReplacesPurgedHistory() throws IOException {
    team.admin.files().snapshots().create(team.namespace, "daily");
    Map<String, String> before = team.tree();
    team.write(alice, "later", "not in the snapshot");
    ActivityFilter attack = team.from("alice");
    team.write(alice, "a", "encrypted");
    alice.files().versions().purge(team.path("a"));
    for (String name : List.of("b", "docs", "later")) {
      alice.files().deleteTreePermanently(team.path(name));
    }

    undo(team.admin, attack);
    assertEquals(before, team.tree());
    assertEquals(Map.of("later", "no-copy "), skipped);
    assertEquals("alice", alice.files().stat(team.path("docs/c")).owner());
  }

  @Test
  void versionsReplaceADisabledTrash() throws IOException {
    team.admin
        .cluster()
        .updateNamespace(
            team.namespace, NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ZERO));
    Map<String, String> before = team.tree();
    ActivityFilter attack = team.from("bob");
    team.write(bob, "a", "encrypted");
    bob.files().delete(team.path("a"));
    for (String name : List.of("docs/c", "docs/d", "docs")) {
      bob.files().deleteTree(team.path(name));
    }

    undo(alice, attack);
    assertEquals(before, team.tree());
  }

  @Test
  void aMemberCanPurgeOnlyOwnFilesAndUndoOnlyWithOwnPermissions() throws IOException {
    bob.files().createDirectory(team.path("bobs"), 0755);
    team.write(bob, "bobs/own", "1");
    team.write(bob, "bobs/own", "2");
    team.write(alice, "bobs/hers", "hers");
    bob.files().delete(team.path("bobs/hers"));
    for (String name : List.of("a", "docs", "bobs")) {
      assertThrows(
          SkerryException.class, () -> bob.files().deleteTreePermanently(team.path(name)), name);
    }
    assertEquals(0, bob.files().trash().empty(team.top));
    assertEquals(1, bob.files().versions().purgeTree(team.top));
    assertEquals(1, alice.files().versions().list(team.path("bobs/hers")).size());

    ActivityFilter edit = team.from("alice");
    team.write(alice, "a", "new");
    alice.files().setMode(team.path("a"), 0600);
    undo(bob, edit);
    assertTrue(skipped.getOrDefault("a", "").startsWith("refused"), skipped::toString);
    assertEquals("new", team.tree().get("a"));
  }
}
