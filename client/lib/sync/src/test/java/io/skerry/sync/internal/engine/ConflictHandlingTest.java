package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConflictHandlingTest extends TwoClientFixture {
  @ParameterizedTest
  @CsvSource({
    // local, remote, result, conflict copy
    "old,  old,  old,  ''",
    "new,  old,  new,  ''",
    "old,  new,  new,  ''",
    "new,  new,  new,  ''",
    "none, old,  none, ''",
    "old,  none, none, ''",
    "none, none, none, ''",
    "none, new,  new,  ''",
    "new,  none, new,  ''",
    "mine, new,  new,  mine",
    "/,    old,  /,    ''",
    "old,  -> t, -> t, ''",
    "mine, /,    /,    mine",
    "-> s, -> t, -> t, -> s"
  })
  void comparesBothSidesWithTheBase(String local, String remote, String result, String copy)
      throws IOException {
    replace(laptop.disk, local);
    replace(cluster, remote);
    assertEquals(result, converge().getOrDefault("f", "none"));
    assertEquals(copy, String.join(",", copiesOf("f")));
  }

  @ParameterizedTest
  @CsvSource({"f, f", "d, d/g"})
  void fileWithAnAclStaysRestrictedIfItIsMovedIntoAConflict(String moved, String restricted)
      throws IOException {
    cluster.addAcl(restricted);
    converge();
    String secret = cluster.node(restricted).content();
    laptop.disk.rename(moved, "taken");
    laptop.disk.write(restricted, "successor");
    cluster.write("taken", "a colleague's file");
    cluster.write(restricted, "a colleague's edit");

    assertTrue(converge().containsValue(secret));
    cluster
        .contents()
        .forEach((path, content) -> {
          if (content.equals(secret)) {
            assertEquals(0600, cluster.entry(path).attributes().mode() & 0777, path);
            assertTrue(laptop.wasWarned(path), laptop.notices::toString);
          }
        });
  }

  @Test
  void fileWithAnAclStaysRestrictedIfItReplacesOneThatTheClusterDeleted() throws IOException {
    cluster.addAcl("f");
    converge();
    laptop.disk.rename("f", "d/g");
    cluster.delete("d/g");

    assertEquals("old", converge().get("d/g"));
    assertEquals(0600, cluster.entry("d/g").attributes().mode() & 0777);
    assertTrue(laptop.wasWarned("d/g"), laptop.notices::toString);
  }

  @Test
  void editSurvivesDeletionOfItsDirectory() throws IOException {
    laptop.disk.delete("d");
    desktop.disk.write("d/n", "new");
    assertEquals(Map.of("d", "/", "d/n", "new", "f", "old"), converge());
  }

  @Test
  void contentAndModeAreReconciledSeparately() throws IOException {
    laptop.disk.chmod("f", 0600);
    desktop.disk.write("f", "new");
    assertEquals("new", converge().get("f"));
    assertEquals(List.of(), copiesOf("f"));
    assertEquals(0600, desktop.disk.entry("f").attributes().mode());
    assertEquals(desktop.disk.entry("f").attributes(), laptop.disk.entry("f").attributes());
  }

  @ParameterizedTest
  @CsvSource({
    "KEEP_BOTH,theirs,mine",
    "REMOTE,theirs,mine",
    "LOCAL,mine,theirs",
    "MERGE,theirs,mine"
  })
  void loserBecomesConflictCopy(ConflictPolicy policy, String winner, String loser)
      throws IOException {
    assertEquals(1, provokeConflict(policy).conflicts());
    assertEquals(winner, converge().get("f"));
    assertEquals(List.of(loser), copiesOf("f"));
    assertEquals(List.of("f"), desktop.pair.conflicts().stream().map(Conflict::path).toList());
  }

  @ParameterizedTest
  @CsvSource({"text,1", "'nul\0byte',0", "not UTF-8 ÿ,0"})
  void mergesOnlyText(String middle, int merged) throws IOException {
    laptop.restart(laptop.options.withConflicts(path -> ConflictPolicy.MERGE));
    String format = "%s\r\n" + middle + "\r\n%s";
    cluster.write("f", format.formatted("a", "z"));
    converge();
    String mine = format.formatted("A", "z");
    String theirs = format.formatted("a", "Z");
    laptop.disk.write("f", mine);
    cluster.write("f", theirs);
    assertEquals(merged, laptop.sync().merged());
    assertEquals(merged == 1 ? format.formatted("A", "Z") : theirs, converge().get("f"));
    assertEquals(merged == 1 ? List.of() : List.of(mine), copiesOf("f"));
    assertEquals(merged == 1 ? Set.of(mine, theirs) : Set.of(), Set.copyOf(laptop.local.retained));
  }

  @Test
  void textIsRetainedOnlyAfterAChange() throws IOException {
    for (SimulatedClient client : List.of(laptop, desktop)) {
      assertTrue(client.state.content("f").text().isEmpty());
    }
    laptop.disk.write("f", "new");
    converge();
    for (SimulatedClient client : List.of(laptop, desktop)) {
      assertTrue(client.state.content("f").text().isPresent());
    }
  }

  @ParameterizedTest
  @CsvSource({"a m z,1", "A m z,0", "'',0"})
  void aLaterMergePolicyUsesOnlyTheTrueAncestorFromHistory(String history, int merged)
      throws IOException {
    cluster.write("text", "a\nm\nz");
    converge();
    laptop.restart(laptop.options.withConflicts(path -> ConflictPolicy.MERGE));
    if (!history.isEmpty()) {
      laptop.remote.history.put("text", history.replace(' ', '\n'));
    }
    laptop.disk.write("text", "A\nm\nz");
    cluster.write("text", "a\nm\nZ");
    assertEquals(merged, laptop.sync().merged());
    assertEquals(merged == 1 ? "A\nm\nZ" : "a\nm\nZ", converge().get("text"));
    assertEquals(merged == 1 ? List.of() : List.of("A\nm\nz"), copiesOf("text"));
  }

  @Test
  void manualPolicyLeavesBothSides() throws IOException {
    assertEquals(List.of("CONFLICT f"), problems(provokeConflict(ConflictPolicy.MANUAL)));
    assertEquals("mine", laptop.disk.read("f"));
    assertEquals("theirs", cluster.read("f"));
    assertEquals(List.of("f"), laptop.pair.conflicts().stream().map(Conflict::path).toList());
    assertThrows(
        IllegalArgumentException.class, () -> laptop.pair.resolve("d/g", Conflict.Choice.LOCAL));
  }

  @ParameterizedTest
  @CsvSource({
    "KEEP_BOTH,LOCAL,mine",
    "KEEP_BOTH,REMOTE,theirs",
    "KEEP_BOTH,BOTH,theirs",
    "LOCAL,LOCAL,mine",
    "LOCAL,REMOTE,theirs",
    "MANUAL,LOCAL,mine",
    "MANUAL,REMOTE,theirs",
    "MANUAL,BOTH,theirs"
  })
  void resolutionPropagates(ConflictPolicy policy, Conflict.Choice choice, String winner)
      throws IOException {
    provokeConflict(policy);
    laptop.pair.resolve("f", choice);
    assertEquals(winner, converge().get("f"));
    assertEquals(List.of(), laptop.pair.conflicts());
    if (choice == Conflict.Choice.BOTH) {
      assertTrue(cluster.contents().containsValue("mine"));
    }
  }

  @Test
  void resolutionDoesNotDiscardLaterEdit() throws IOException {
    provokeConflict(ConflictPolicy.MANUAL);
    laptop.pair.resolve("f", Conflict.Choice.LOCAL);
    cluster.write("f", "later");
    laptop.trySync();
    assertTrue(cluster.contents().containsValue("later"));
  }

  @ParameterizedTest
  @CsvSource({"KEEP_BOTH", "LOCAL", "MERGE"})
  void conflictingIgnoreFilesBothApply(ConflictPolicy policy) throws IOException {
    desktop.restart(desktop.options.withConflicts(path -> policy));
    laptop.disk.write(".skerryignore", "key\n");
    laptop.disk.write("key", "secret");
    desktop.disk.write(".skerryignore", "token\n");
    desktop.disk.write("token", "secret");
    for (int i = 0; i < 2; i++) {
      laptop.sync();
      desktop.sync();
      desktop.pair.reset();
    }
    assertEquals(1, copiesOf(".skerryignore").size());
    assertFalse(cluster.contents().containsValue("secret"));
  }

  @Test
  void anIncomingRenameLeavesAnIgnoredFileUnderItsRule() throws IOException {
    laptop.disk.write(".skerryignore", "/d/key\n");
    converge();
    desktop.disk.write("d/key", "secret");
    cluster.rename("d", "e");
    desktop.sync();
    assertEquals("child", desktop.disk.read("e/g"));
    assertEquals("secret", desktop.disk.read("d/key"));
    assertFalse(cluster.contents().containsValue("secret"));
  }

  private SyncReport provokeConflict(ConflictPolicy policy) throws IOException {
    laptop.restart(laptop.options.withConflicts(path -> policy));
    laptop.disk.write("f", "mine");
    cluster.write("f", "theirs");
    return laptop.trySync();
  }

  private static void replace(MemoryTree tree, String content) {
    tree.delete("f");
    if (content.equals("/")) {
      tree.makeDirectories("f");
    } else if (content.startsWith("-> ")) {
      tree.link("f", content.substring(3));
    } else if (!content.equals("none")) {
      tree.write("f", content);
    }
  }
}
