package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.OfflineException;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.engine.MemoryTree.RecoveryPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Devices follow the cluster side to a mirror that may lack their latest changes.
class FailoverTest extends TwoClientFixture {
  private static final int TURNS = 12;

  private long traffic() {
    return laptop.remote.traffic + desktop.remote.traffic;
  }

  @Test
  void switchoverTransfersOnlyWhatHasChanged() throws IOException {
    laptop.disk.write("d/large", LARGE);
    laptop.disk.write("gone", "x");
    converge();
    cluster.rename("d", "e");
    cluster.delete("gone");
    cluster.switchOver();
    cluster.switchOver();
    laptop.disk.write("f", "new");
    long before = traffic();

    assertEquals(List.of("e", "e/g", "e/large", "f"), List.copyOf(converge().keySet()));
    assertEquals("new", cluster.read("f"));
    assertEquals(6, traffic() - before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lostChangesAreAppliedAgain(boolean hasSnapshot) throws IOException {
    laptop.disk.write("dir/large", LARGE);
    laptop.disk.write("tree/a", "a");
    laptop.disk.write("secret", "s");
    converge();
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "edited");
    laptop.disk.write("new/n", "created");
    laptop.disk.rename("dir", "renamed");
    laptop.disk.delete("tree");
    laptop.disk.chmod("secret", 0600);
    Map<String, String> expected = converge();
    cluster.failOver(point);
    if (!hasSnapshot) {
      cluster.snapshots.clear();
    }
    long before = traffic();

    SyncReport preview = desktop.pair.dryRun();
    SyncReport report = desktop.sync();

    assertEquals(expected, converge());
    assertEquals(0600, cluster.entry("secret").attributes().mode());
    assertTrue(traffic() - before < 100, "the renamed file was transferred");
    assertEquals(report.uploaded(), preview.uploaded());
    assertEquals(0, report.downloaded().changes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second"})
  void returnToEarlierContentSurvivesADeviceThatMissedTwoFailovers(String earlier)
      throws IOException {
    cluster.write("f", "first");
    converge();
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.write("f", "second");
    converge();
    cluster.write("f", "third");
    converge();
    cluster.failOver(point);
    point = cluster.recoveryPoint();
    laptop.sync();
    cluster.failOver(point);
    laptop.sync();
    laptop.disk.write("f", earlier);
    laptop.sync();

    assertTrue(converge().containsValue(earlier));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "edit", "rename"})
  void fileThatWasMovedOutOfSightSurvives(String before) throws IOException {
    laptop.disk.write(".skerryignore", "archive/");
    converge();
    cluster.makeDirectories("archive");
    RecoveryPoint point = cluster.recoveryPoint();
    switch (before) {
      case "edit" -> laptop.disk.write("f", "edited");
      case "rename" -> laptop.disk.rename("f", "g");
      default -> {}
    }
    laptop.sync();
    cluster.rename(before.equals("rename") ? "g" : "f", "archive/f");
    laptop.sync();
    cluster.failOver(point);

    laptop.sync();

    assertEquals("old", cluster.read("f"));
    assertEquals("old", laptop.disk.read("f"));
  }

  @Test
  void newFileDoesNotReplaceOneThatWasMovedOutOfSight() throws IOException {
    laptop.disk.write(".skerryignore", "archive/");
    converge();
    cluster.makeDirectories("archive");
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.rename("f", "archive/f");
    cluster.write("f", "unrelated");
    laptop.sync();
    cluster.failOver(point);

    laptop.sync();

    assertEquals("old", cluster.read("f"));
    assertEquals(List.of("unrelated"), copiesOf("f"));
  }

  @Test
  void unseenChangesAreDownloaded() throws IOException {
    cluster.write("f", "before the recovery point");
    cluster.delete("d/g");
    cluster.failOver(cluster.recoveryPoint());
    cluster.write("h", "at the new primary");

    assertEquals(
        Map.of("d", "/", "f", "before the recovery point", "h", "at the new primary"), converge());
  }

  @Test
  void lateDownloadIsNoLostChange() throws IOException {
    cluster.write("f", "in the recovery point");
    cluster.write("h", "this too");
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.write("other", "lost");
    converge();
    cluster.failOver(point);
    cluster.write("f", "newer");
    cluster.delete("h");

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "newer", "other", "lost"), converge());
  }

  @Test
  void lostVersionReplacesOneThatTheDeviceSkipped() throws IOException {
    cluster.write("f", "skipped");
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.write("f", "latest");
    laptop.sync();
    cluster.failOver(point);

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "latest"), converge());
  }

  @Test
  void versionThatIsOlderThanTheRecoveryPointNeverReplacesIt() throws IOException {
    cluster.write("f", "downloaded");
    List<RecoveryPoint> points = new ArrayList<>();
    laptop.local.once(
        "Write",
        (call, path) -> {
          cluster.write("f", "newest");
          points.add(cluster.recoveryPoint());
          cluster.write("other", "lost");
        });
    laptop.sync();
    cluster.failOver(points.get(0));

    assertEquals("newest", converge().get("f"));
  }

  @Test
  void realConflictGetsOneCopy() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "lost");
    laptop.disk.delete("d/g");
    converge();
    cluster.failOver(point);
    cluster.write("f", "concurrent");
    cluster.write("d/g", "edited");

    assertEquals("concurrent", converge().get("f"));
    assertEquals(List.of("lost"), copiesOf("f"));
    assertEquals("edited", cluster.read("d/g"));
  }

  @Test
  void lateDeviceDoesNotBringBackWhatWasAppliedAndChangedAgain() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "lost");
    laptop.disk.write("d/new", "lost too");
    converge();
    cluster.failOver(point);
    laptop.sync();
    cluster.write("f", "newer");
    cluster.delete("d/new");
    cluster.switchOver();

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "newer"), converge());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void uploadWithUnknownOutcomeIsNoConflict(boolean arrives) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "in flight");
    laptop.remote.once(
        "applied",
        (call, path) -> {
          throw new OfflineException("the site is gone", null);
        });
    assertThrows(OfflineException.class, laptop::trySync);
    cluster.failOver(arrives ? cluster.recoveryPoint() : point);
    laptop.disk.write("f", "offline");

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "offline"), converge());
  }

  @Test
  void passContinuesAtTheNewPrimary() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "lost");
    laptop.sync();
    laptop.remote.once("stat", (call, path) -> cluster.failOver(point));

    laptop.sync();

    assertEquals("lost", cluster.read("new"));
  }

  @Test
  void editThatKeepsSizeAndTimeIsFound() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    var attributes = laptop.disk.entry("f").attributes();
    laptop.disk.write("f", "new");
    laptop.disk.setAttributes("f", attributes);
    converge();
    cluster.failOver(point);

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "new"), converge());
  }

  @Test
  void contentWhoseAclWasLostStaysPrivate() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "secret");
    laptop.sync();
    cluster.addAcl("new");
    cluster.addAcl("f");
    laptop.disk.write("f", "secret too");
    laptop.sync();
    cluster.failOver(point);

    laptop.sync();

    assertEquals(List.of("secret", "secret too"), List.of(cluster.read("new"), cluster.read("f")));
    for (String path : List.of("new", "f")) {
      assertEquals(0, cluster.entry(path).attributes().mode() & 077, path);
      assertTrue(laptop.wasWarned(path), path);
    }
  }

  @Test
  void lostMassDeletionNeedsConfirmationAgain() throws IOException {
    laptop.disk.write("h", "third");
    converge();
    RecoveryPoint point = cluster.recoveryPoint();
    List.of("d", "f", "h").forEach(laptop.disk::delete);
    laptop.trySync();
    laptop.pair.confirm();
    cluster.failOver(point);

    assertFalse(laptop.trySync().isComplete());
    assertEquals("old", cluster.read("f"));
    laptop.pair.confirm();
    assertEquals(Map.of(), cluster.contents());
  }

  @Test
  void fileThatAnotherDeviceHasRenamedBackSurvives() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "edited");
    laptop.sync();
    laptop.disk.rename("f", "aside");
    laptop.sync();
    desktop.sync();
    desktop.disk.rename("aside", "f");
    desktop.sync();
    cluster.failOver(point);

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "edited"), converge());
  }

  @Test
  void lostFileThatIsRenamedBackOfflineSurvives() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "lost");
    converge();
    laptop.disk.rename("new", "aside");
    converge();
    laptop.disk.rename("aside", "new");
    cluster.failOver(point);

    laptop.sync();

    assertEquals("lost", converge().get("new"));
  }

  @Test
  void unknownRecoveryPointDeletesNothing() throws IOException {
    cluster.failOver(new RecoveryPoint(Map.of(), Map.of(), Relocation.UNKNOWN));

    assertEquals(INITIAL, converge());
  }

  /// Two devices take turns, so there is no conflict. Whichever state that both have seen is the
  /// recovery point, and whichever device comes first, the new primary ends up with the last state
  /// of the old one.
  @Test
  void devicesRestoreTheLastState() throws IOException {
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Integer.getInteger("histories", 60); seed++) {
      List<String> trace = new ArrayList<>();
      try {
        restoreLastState(new Random(new SplittableRandom(seed).nextLong()), trace);
      } catch (AssertionError | IOException e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e + "\n" + String.join("\n", trace), e);
      }
    }
  }

  private static void restoreLastState(Random random, List<String> trace) throws IOException {
    MemoryTree tree = MemoryTree.cluster();
    SimulatedUser user = new SimulatedUser(random);
    try (var x = new SimulatedClient("x", MemoryTree.disk(), tree);
        var y = new SimulatedClient("y", MemoryTree.disk(), tree)) {
      List<RecoveryPoint> states = new ArrayList<>();
      int kept = random.nextInt(TURNS);
      for (int turn = 0; turn < TURNS; turn++) {
        SimulatedClient client = random.nextBoolean() ? x : y;
        syncAndConfirm(client);
        for (int edits = random.nextInt(3); edits > 0; edits--) {
          trace.add(client.options.localName() + ": " + user.edit(client.disk));
        }
        syncAndConfirm(client);
        trace.add(client.options.localName() + " syncs" + (turn == kept ? "; recovery point" : ""));
        states.add(tree.recoveryPoint());
        if (turn == kept) {
          syncAndConfirm(client == x ? y : x);
        }
      }
      Map<String, String> expected = tree.contents();
      tree.failOver(states.get(kept));
      if (random.nextBoolean()) {
        trace.add("no snapshot");
        tree.snapshots.clear();
      }
      for (SimulatedClient client : random.nextBoolean() ? List.of(x, y, x) : List.of(y, x, y)) {
        syncAndConfirm(client);
        trace.add(client.options.localName() + " follows: " + tree.contents().keySet());
      }
      // An empty directory may be taken for an earlier one that was deleted.
      List<String> content = expected.values().stream().filter(it -> !it.equals("/")).toList();
      assertTrue(tree.contents().values().containsAll(content), "content was lost");
      for (MemoryTree copy : List.of(x.disk, y.disk)) {
        assertTrue(tree.contents().equals(copy.contents()), "the trees differ");
      }
      if (!hasReturningEntry(states.subList(kept, TURNS))) {
        assertEquals(expected.keySet(), tree.contents().keySet());
        assertTrue(expected.equals(tree.contents()), "the contents differ");
      }
    }
  }

  /// Devices cannot order the states of a path that an entry has left and returned to, and may then
  /// keep more than the last one. Directories all look alike, so one that takes the place of
  /// another counts as returning.
  private static boolean hasReturningEntry(List<RecoveryPoint> states) {
    Set<String> seen = new HashSet<>();
    Map<String, Long> previous = Map.of();
    for (RecoveryPoint state : states) {
      Map<String, Long> current = new HashMap<>();
      state
          .nodes()
          .forEach((path, node) ->
              current.put(
                  path + node.entry().detail() + ":" + node.entry().attributes().mtime(),
                  node.entry().isDirectory() ? node.entry().id() : 0));
      for (Map.Entry<String, Long> entry : current.entrySet()) {
        if (!seen.add(entry.getKey()) && !entry.getValue().equals(previous.get(entry.getKey()))) {
          return true;
        }
      }
      previous = current;
    }
    return false;
  }

  private static void syncAndConfirm(SimulatedClient client) throws IOException {
    SyncReport report = client.trySync();
    for (int i = 0; i < 2 && !report.isComplete(); i++) {
      report = client.pair.confirm();
    }
    assertEquals(List.of(), report.problems());
  }
}
