package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Devices follow the cluster side to a mirror or a backup that may lack their latest changes.
class FailoverTest extends TwoClientFixture {
  private static final int TURNS = 12;

  /// The ways in which a cluster returns to a recovery point.
  enum Loss {
    FAILOVER,
    FAILOVER_WITHOUT_SNAPSHOT,
    RESTORE,
    ROLLBACK;

    void apply(MemoryTree tree, RecoveryPoint point) {
      if (this == RESTORE || this == ROLLBACK) {
        tree.rewind(point, this == RESTORE);
      } else {
        tree.failOver(point);
      }
      if (this == FAILOVER_WITHOUT_SNAPSHOT) {
        tree.snapshots.clear();
      }
    }
  }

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

  /// The inode has the owner and the links.
  @ParameterizedTest
  @EnumSource
  void aDownloadedEditIsRepeatedInPlaceAndAReplacementIsNot(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.write("f", "edited");
    cluster.delete("d/g");
    cluster.write("d/g", "another file");
    Map<String, String> expected = converge();
    loss.apply(cluster, point);
    long edited = cluster.entry("f").id();
    long replaced = cluster.entry("d/g").id();
    desktop.local.placesLate = true;

    desktop.sync();

    assertEquals(edited, cluster.entry("f").id());
    assertNotEquals(replaced, cluster.entry("d/g").id());
    assertEquals(expected, converge());
  }

  @ParameterizedTest
  @EnumSource
  void lostChangesAreAppliedAgain(Loss loss) throws IOException {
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
    loss.apply(cluster, point);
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

  @ParameterizedTest
  @EnumSource
  void newFileDoesNotReplaceOneThatWasMovedOutOfSight(Loss loss) throws IOException {
    laptop.disk.write(".skerryignore", "archive/");
    converge();
    cluster.makeDirectories("archive");
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.rename("f", "archive/f");
    cluster.write("f", "unrelated");
    laptop.sync();
    loss.apply(cluster, point);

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

  @ParameterizedTest
  @EnumSource(names = {"FAILOVER", "RESTORE", "ROLLBACK"})
  void lostVersionReplacesOneThatTheDeviceSkipped(Loss loss) throws IOException {
    cluster.write("f", "skipped");
    RecoveryPoint point = cluster.recoveryPoint();
    cluster.write("f", "latest");
    laptop.sync();
    loss.apply(cluster, point);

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

  @ParameterizedTest
  @EnumSource
  void realConflictGetsOneCopy(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "lost");
    laptop.disk.delete("d/g");
    converge();
    loss.apply(cluster, point);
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

  @ParameterizedTest
  @EnumSource
  void passContinuesAtTheNewPrimary(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "lost");
    laptop.sync();
    laptop.remote.once("stat", (call, path) -> loss.apply(cluster, point));

    laptop.sync();

    assertEquals("lost", cluster.read("new"));
  }

  @ParameterizedTest
  @EnumSource
  void editThatKeepsSizeAndTimeIsFound(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    var attributes = laptop.disk.entry("f").attributes();
    laptop.disk.write("f", "new");
    laptop.disk.setAttributes("f", attributes);
    converge();
    loss.apply(cluster, point);

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "new"), converge());
  }

  @ParameterizedTest
  @EnumSource
  void contentWhoseAclWasLostStaysPrivate(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "secret");
    laptop.sync();
    cluster.addAcl("new");
    cluster.addAcl("f");
    laptop.disk.write("f", "secret too");
    laptop.sync();
    loss.apply(cluster, point);

    laptop.sync();

    assertEquals(List.of("secret", "secret too"), List.of(cluster.read("new"), cluster.read("f")));
    for (String path : List.of("new", "f")) {
      assertEquals(0, cluster.entry(path).attributes().mode() & 077, path);
      assertTrue(laptop.wasWarned(path), path);
    }
  }

  @ParameterizedTest
  @EnumSource
  void lostMassDeletionNeedsConfirmationAgain(Loss loss) throws IOException {
    laptop.disk.write("h", "third");
    converge();
    RecoveryPoint point = cluster.recoveryPoint();
    List.of("d", "f", "h").forEach(laptop.disk::delete);
    laptop.trySync();
    laptop.pair.confirm();
    loss.apply(cluster, point);

    assertFalse(laptop.trySync().isComplete());
    assertEquals("old", cluster.read("f"));
    laptop.pair.confirm();
    assertEquals(Map.of(), cluster.contents());
  }

  @ParameterizedTest
  @EnumSource
  void fileThatAnotherDeviceHasRenamedBackSurvives(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "edited");
    laptop.sync();
    laptop.disk.rename("f", "aside");
    laptop.sync();
    desktop.sync();
    desktop.disk.rename("aside", "f");
    desktop.sync();
    loss.apply(cluster, point);

    assertEquals(Map.of("d", "/", "d/g", "child", "f", "edited"), converge());
  }

  @ParameterizedTest
  @EnumSource
  void lostFileThatIsRenamedBackOfflineSurvives(Loss loss) throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("new", "lost");
    converge();
    laptop.disk.rename("new", "aside");
    converge();
    laptop.disk.rename("aside", "new");
    loss.apply(cluster, point);

    laptop.sync();

    assertEquals("lost", converge().get("new"));
  }

  @Test
  void changesSurviveTheRestoreOfOneBackupAfterAnother() throws IOException {
    RecoveryPoint first = cluster.recoveryPoint();
    laptop.disk.write("f", "second");
    laptop.disk.write("n", "new");
    converge();
    RecoveryPoint second = cluster.recoveryPoint();
    laptop.disk.write("f", "third");
    laptop.disk.delete("d/g");
    Map<String, String> expected = converge();

    for (RecoveryPoint backup : List.of(second, first, first)) {
      cluster.rewind(backup, /* restore= */ true);
      assertEquals(expected, converge());
    }
  }

  @Test
  void rollbackBeforeTheDeviceHasFollowedTheLastOneDeletesNothing() throws IOException {
    RecoveryPoint first = cluster.recoveryPoint();
    laptop.disk.write("n", "new");
    laptop.sync();
    cluster.rewind(cluster.recoveryPoint(), /* restore= */ true);
    laptop.remote.once(
        "list",
        (call, path) -> {
          throw new OfflineException("the server has stopped", null);
        });
    assertThrows(OfflineException.class, laptop::trySync);
    cluster.rewind(first, /* restore= */ false);

    assertEquals("new", converge().get("n"));
  }

  @Test
  void uploadSurvivesARollbackBeforeTheNextRequest() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.write("f", "edited");
    laptop.disk.write("n", "new");
    Map<String, String> expected = laptop.disk.contents();
    laptop.remote.once("applied", (call, path) -> cluster.rewind(point, /* restore= */ false));

    assertEquals(expected, converge());
  }

  @Test
  void restartOfTheServerDoesNotFailAPass() throws IOException {
    laptop.disk.write("f", "edited");
    laptop.disk.delete("d/g");
    laptop.remote.once("applied", (call, path) -> cluster.serverRun++);
    laptop.sync();

    assertEquals(Map.of("d", "/", "f", "edited"), cluster.contents());
  }

  @Test
  void returnToEarlierContentSurvivesASecondFailoverDuringTheRecovery() throws IOException {
    RecoveryPoint point = cluster.recoveryPoint();
    desktop.disk.write("f", "lost");
    converge();
    cluster.failOver(point);
    laptop.disk.write("f", "old");
    laptop.remote.once(
        "list",
        (call, path) -> {
          throw new OfflineException("the site is gone", null);
        });
    assertThrows(OfflineException.class, laptop::trySync);
    cluster.failOver(cluster.recoveryPoint());

    assertEquals("old", converge().get("f"));
    assertEquals(List.of("lost"), copiesOf("f"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "d"})
  void lostMoveKeepsItsOriginWhileTheDestinationIsUnreadable(String unreadable) throws IOException {
    laptop.disk.write("other", "replaced");
    converge();
    RecoveryPoint point = cluster.recoveryPoint();
    laptop.disk.rename("f", unreadable.equals("d") ? "d/g" : "other");
    laptop.sync();
    cluster.failOver(point);
    laptop.remote.interceptor =
        (call, path) -> {
          if (path.equals(unreadable)
              || (path.isEmpty() && call.equals("stat") && !unreadable.equals("d"))) {
            throw new IOException("I/O error");
          }
        };

    assertFalse(laptop.trySync().isComplete());
    assertTrue(cluster.contents().containsValue("old"));
    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    assertFalse(converge().containsKey("f"));
  }

  @Test
  void unknownRecoveryPointDeletesNothing() throws IOException {
    cluster.failOver(new RecoveryPoint(Map.of(), Map.of(), Relocation.UNKNOWN, 0));

    assertEquals(INITIAL, converge());
  }

  /// Two devices take turns, so there is no conflict. Whichever state that both have seen is the
  /// recovery point, and whichever device comes first, the new primary ends up with the last state
  /// of the old one.
  @Test
  void devicesRestoreTheLastState() throws IOException {
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Integer.getInteger("histories", 60); seed++) {
      restoreLastState(seed, seed % 2 == 0);
    }
  }

  /// Histories that once failed.
  @ParameterizedTest
  @CsvSource("27, false")
  void regressions(long seed, boolean fromBackup) {
    restoreLastState(seed, fromBackup);
  }

  private static void restoreLastState(long seed, boolean fromBackup) {
    List<String> trace = new ArrayList<>();
    try {
      restoreLastState(new Random(new SplittableRandom(seed).nextLong()), fromBackup, trace);
    } catch (AssertionError | IOException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e + "\n" + String.join("\n", trace), e);
    }
  }

  private static void restoreLastState(Random random, boolean fromBackup, List<String> trace)
      throws IOException {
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
      Loss loss =
          random.nextBoolean()
              ? (fromBackup ? Loss.ROLLBACK : Loss.FAILOVER_WITHOUT_SNAPSHOT)
              : (fromBackup ? Loss.RESTORE : Loss.FAILOVER);
      trace.add(loss.toString());
      loss.apply(tree, states.get(kept));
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
