package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.ConflictRules;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.internal.engine.SimulatedClient.Crash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IgnoreRulesTest extends TwoClientFixture {
  private static final String RULES = ".skerryignore";
  private static final String COPY = "d/.skerryignore.conflict-bob-12345678";

  private List<String> collectNotices() {
    List<String> notices = new ArrayList<>();
    SyncListener listener =
        new SyncListener() {
          @Override
          public void notice(String message) {
            notices.add(message);
          }
        };
    laptop.pair = new SyncPair(laptop.local, laptop.remote, laptop.state, laptop.options, listener);
    return notices;
  }

  private void protectSecret(String file, String rules) throws IOException {
    laptop.disk.write(file, rules);
    converge();
    laptop.disk.write("d/.env", "secret");
    assertEquals(1, laptop.sync().ignored());
  }

  private void assertPrivate() {
    assertFalse(cluster.contents().containsValue("secret"));
    assertTrue(laptop.disk.contents().containsValue("secret"));
  }

  @Test
  void deeperFilesTakePrecedenceFromTheFirstPass() throws IOException {
    cluster.write(RULES, "*.log\n/e/out/\n");
    cluster.write("e/" + RULES, "!keep.log\n/top\n!out/x\n!/f.log\n");
    cluster.write("e/remote.log", "ignored");
    cluster.write("e/out/" + RULES, "ignored");
    for (String path : List.of("f.log", "keep.log", "e/top", "e/s/a.log", "e/out/x")) {
      laptop.disk.write(path, "ignored");
    }
    List<String> selected = List.of("top", "e/s/top", "e/s/keep.log");
    selected.forEach(path -> laptop.disk.write(path, "selected"));
    laptop.sync();
    assertTrue(laptop.disk.entry("e/remote.log").isAbsent());
    assertTrue(laptop.disk.entry("e/out/" + RULES).isAbsent());
    assertEquals(2, cluster.contents().values().stream().filter("ignored"::equals).count());
    assertEquals("selected", cluster.read("top"));
    assertEquals("selected", cluster.read("e/s/top"));
    // The root's rule reached the laptop together with the exception.
    assertEquals("selected", cluster.read("e/s/keep.log"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"edit", "delete", "negate", "nested", "copy", "move", "directory", "big"})
  void filesThatOthersExposeWaitForConfirmation(String change) throws IOException {
    protectSecret(RULES, ".env\n");
    switch (change) {
      case "edit" -> cluster.write(RULES, "other\n");
      case "delete" -> cluster.delete(RULES);
      case "negate" -> cluster.write(RULES, ".env\n!.env\n");
      case "nested" -> cluster.write("d/" + RULES, "!.env\n");
      case "copy" -> cluster.write(COPY, "!.env\n");
      case "move" -> cluster.rename(RULES, "renamed");
      case "directory" -> {
        cluster.delete(RULES);
        cluster.makeDirectories(RULES);
      }
      default -> {
        cluster.write(RULES, "#".repeat(200 << 10));
        assertEquals(List.of("ERROR d", "ERROR f"), problems(laptop.trySync()));
        cluster.write(RULES, "");
      }
    }
    cluster.write("d/new", "arrives");
    for (Scan scan : List.of(Scan.RETRY, Scan.CHANGES)) {
      assertEquals(List.of("EXPOSED d/.env"), problems(laptop.pair.sync(scan)));
      laptop.restart(laptop.options);
    }
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.pair.restoreDeletions()));
    assertPrivate();
    assertEquals("arrives", laptop.disk.read("d/new"));
    assertTrue(laptop.pair.confirm().isComplete());
    assertEquals("secret", converge().get("d/.env"));
  }

  @Test
  void aConfirmationDoesNotUploadWhatWasNotReported() throws IOException {
    protectSecret(RULES, ".env\n");
    cluster.delete(RULES);
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.pair.dryRun()));
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.pair.confirm()));
    assertPrivate();
  }

  @Test
  void aCrashAtAnyPointExposesNothing() throws IOException {
    protectSecret(RULES, ".env\n");
    cluster.write(RULES, "other\n");
    laptop.local.once(
        "applied",
        (call, path) -> {
          throw new Crash();
        });
    assertThrows(Crash.class, laptop::sync);
    assertEquals("other\n", laptop.disk.read(RULES));
    laptop.restart(laptop.options);
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.trySync()));
  }

  @Test
  void anExposedFileStaysPrivateThroughRenamesConflictsAndAReset() throws IOException {
    protectSecret(RULES, ".env\n");
    cluster.delete(RULES);
    cluster.write("d/.env", "bait");
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.trySync()));
    cluster.rename("d", "e");
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.trySync()));
    laptop.pair.reset();
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.trySync()));
    cluster.delete("d");
    cluster.write("d", "a file");
    laptop.trySync();
    assertPrivate();
  }

  @Test
  void replacingADirectoryByAFileExposesNothing() throws IOException {
    protectSecret(RULES, "/d/.env\n");
    cluster.delete("d");
    cluster.write("d", "a file");
    laptop.trySync();
    laptop.trySync();
    assertPrivate();
  }

  @Test
  void aDirectoryMovesWithItsOwnRules() throws IOException {
    protectSecret("d/" + RULES, "/.env\n");
    cluster.rename("d", "e");
    assertEquals(1, laptop.sync().downloaded().moved());
    assertEquals("secret", laptop.disk.read("e/.env"));
    assertPrivate();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theUsersOwnChangeNeedsNoConfirmation(boolean hints) throws IOException {
    laptop.disk.givesHints = hints;
    protectSecret("d/" + RULES, ".env\n*.log\n");
    cluster.write("d/a.log", "log");
    laptop.sync();
    laptop.disk.write("d/" + RULES, "");
    assertEquals(List.of(), laptop.pair.sync(Scan.CHANGES).problems());
    assertEquals("secret", cluster.read("d/.env"));
    assertEquals("log", laptop.disk.read("d/a.log"));
  }

  @Test
  void hidingFilesIsReportedAndUndoneWithoutConfirmation() throws IOException {
    List<String> notices = collectNotices();
    cluster.write(RULES, "*\n");
    assertEquals(2, laptop.sync().ignored());
    assertEquals(1, notices.size(), notices::toString);
    assertTrue(notices.get(0).startsWith("d and 1 more: not synchronized"), notices::toString);
    cluster.delete(RULES);
    laptop.disk.delete("f");
    laptop.sync();
    assertEquals("old", laptop.disk.read("f"));
    assertTrue(notices.get(1).startsWith("f: is no longer excluded"), notices::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {RULES, "d/" + RULES})
  void ignoredFilesSurviveTheirDirectoryWithoutRevivingIt(String file) throws IOException {
    protectSecret(file, ".env\n(?d).e*\n");
    laptop.disk.write("d/new/.env", "secret");
    cluster.delete("d");
    for (Scan scan : Scan.values()) {
      assertEquals(List.of(), laptop.pair.sync(scan).problems());
      assertTrue(cluster.entry("d").isAbsent() && laptop.disk.entry("d/g").isAbsent());
      assertEquals("secret", laptop.disk.read("d/.env"));
    }
    assertEquals(List.of(), laptop.pair.verify().differences());
    laptop.disk.delete("d/.env");
    laptop.disk.delete("d/new");
    assertFalse(converge().containsKey("d"));
  }

  @Test
  void deletableFilesGoWithTheirDirectory() throws IOException {
    laptop.disk.write(RULES, "(?d)*.class\n(?d)build/\n.env\n");
    laptop.disk.write("e/g", "child");
    converge();
    for (String path :
        List.of("A.class", "d/A.class", "d/build/x/y", "d/s/B.class", "e/build/.env")) {
      laptop.disk.write(path, "ignored");
    }
    cluster.delete("d");
    cluster.delete("e");
    laptop.sync();
    assertEquals(
        Set.of(RULES, "f", "A.class", "e", "e/build", "e/build/.env"),
        laptop.disk.contents().keySet());
    assertEquals(Set.of(RULES, "f"), cluster.contents().keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void othersCannotMakeAnIgnoredFileDeletable(boolean inTwoPasses) throws IOException {
    protectSecret(RULES, ".env\n");
    cluster.write(RULES, "(?d).env\n");
    if (inTwoPasses) {
      laptop.sync();
    }
    cluster.delete("d");
    laptop.sync();
    laptop.pair.sync(Scan.FULL);
    assertPrivate();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".SkerryIgnore",
        ".skerryignore.txt",
        ".SKERRYIGNORE.TXT",
        ".skerryignore.txt.txt"
      })
  void theNamesThatWindowsGivesTheFileApply(String name) throws IOException {
    protectSecret(name, ".env\r\n");
    cluster.delete(name);
    assertEquals(List.of("EXPOSED d/.env"), problems(laptop.trySync()));
    assertPrivate();
  }

  @Test
  void hostilePatternsDoNotStallAPass() {
    String pattern = "*a".repeat(40) + "*b";
    String name = "a".repeat(200);
    cluster.write(RULES, pattern);
    cluster.write(name, "content");
    laptop.restart(laptop.options.withConflicts(ConflictRules.parse(List.of(pattern + "=merge"))));
    assertTimeoutPreemptively(Duration.ofMinutes(2), laptop::sync);
    assertEquals("content", laptop.disk.read(name));
  }
}
