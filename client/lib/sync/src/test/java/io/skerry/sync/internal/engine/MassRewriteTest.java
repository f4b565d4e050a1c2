package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.MassDeletion;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Ransomware is held like a mass deletion, and ordinary work on many files is not.
class MassRewriteTest extends TwoClientFixture {
  private static final int FILES = 70;
  private static final int ATTACKED = 28;
  private static final List<String> TYPES = List.of("txt", "docx", "pdf", "jpg");
  private static final List<String> HEADERS = List.of("", "PK\3\4", "%PDF-1.7", "\377\330\377\340");

  private final Random random = new Random(1);
  private Map<String, String> original = Map.of();

  enum Attack {
    OVERWRITE,
    START_ONLY,
    OVERWRITE_AND_RENAME,
    START_ONLY_AND_RENAME,
    COPY_AND_DELETE,
    COPY_TO_RANDOM_NAME
  }

  @BeforeEach
  void fill() throws IOException {
    for (int i = 0; i < FILES; i++) {
      laptop.disk.write(path(i), document(i));
    }
    original = new HashMap<>(converge());
  }

  private static String path(int number) {
    return "work/%02d.%s".formatted(number, TYPES.get(number % 4));
  }

  private String noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  private String document(int number) {
    return number % 4 == 0
        ? ("line " + random.nextLong() + "\n").repeat(30)
        : HEADERS.get(number % 4) + noise(600 + number);
  }

  private interface Pause {
    void run() throws IOException;
  }

  /// @param pause runs after each operation
  private void encrypt(MemoryTree tree, Attack attack, int from, int to, Pause pause)
      throws IOException {
    for (int i = from; i < to; i++) {
      String path = path(i);
      String plain = tree.read(path);
      String cipher =
          attack == Attack.START_ONLY || attack == Attack.START_ONLY_AND_RENAME
              ? noise(128) + plain.substring(128)
              : noise(plain.length() + 16);
      tree.write(
          switch (attack) {
            case COPY_AND_DELETE -> path + ".locked";
            case COPY_TO_RANDOM_NAME -> "work/" + Long.toHexString(random.nextLong()) + ".x";
            default -> path;
          },
          cipher);
      pause.run();
      switch (attack) {
        case OVERWRITE, START_ONLY -> {}
        case OVERWRITE_AND_RENAME, START_ONLY_AND_RENAME -> tree.rename(path, path + ".locked");
        case COPY_AND_DELETE, COPY_TO_RANDOM_NAME -> tree.delete(path);
      }
      pause.run();
    }
  }

  private void encrypt(MemoryTree tree, Attack attack) throws IOException {
    encrypt(tree, attack, 0, ATTACKED, () -> {});
  }

  private static void assertHeld(String side, SyncReport report) {
    assertEquals(
        List.of("DELETION apparently encrypted " + side + "; waiting for confirmation"),
        report.problems().stream().map(it -> it.kind() + " " + it.message()).distinct().toList());
  }

  private long lostOriginals(MemoryTree tree) {
    Map<String, String> present = tree.contents();
    return original.entrySet().stream()
        .filter(it -> !it.getValue().equals(present.get(it.getKey())))
        .count();
  }

  @ParameterizedTest
  @EnumSource
  void theDeviceThatMakesItHoldsItAndCanRestore(Attack attack) throws IOException {
    encrypt(laptop.disk, attack);
    assertHeld("locally", laptop.pair.dryRun());
    assertHeld("locally", laptop.trySync());
    laptop.restart(laptop.options);
    assertHeld("locally", laptop.trySync());
    assertEquals(original, cluster.contents());

    assertTrue(laptop.pair.restoreDeletions().isComplete());
    assertEquals(original, converge());
  }

  @ParameterizedTest
  @EnumSource
  void eachDeviceNeedsItsOwnConfirmation(Attack attack) throws IOException {
    encrypt(laptop.disk, attack);
    Map<String, String> encrypted = new HashMap<>(laptop.disk.contents());
    assertTrue(laptop.pair.syncOnce(MassDeletion.CONFIRM).isComplete());

    assertHeld("remotely", desktop.trySync());
    assertEquals(original, desktop.disk.contents());
    assertTrue(desktop.pair.confirm().isComplete());
    assertEquals(encrypted, converge());
  }

  @ParameterizedTest
  @EnumSource
  void aReceiverHoldsWhatAMountHasDoneAndCanRestore(Attack attack) throws IOException {
    encrypt(cluster, attack);
    assertHeld("remotely", desktop.trySync());
    assertEquals(original, desktop.disk.contents());

    assertTrue(desktop.pair.restoreDeletions().isComplete());
    assertEquals(original, converge());
  }

  @Test
  void aReceiverKeepsItsOwnEditOfAnEncryptedFile() throws IOException {
    desktop.disk.write(path(0), "my own edit\n".repeat(30));
    Map<String, String> edited = desktop.disk.contents();
    encrypt(cluster, Attack.OVERWRITE);
    assertHeld("remotely", desktop.trySync());
    assertEquals(edited, desktop.disk.contents());

    assertTrue(desktop.pair.restoreDeletions().isComplete());
    assertEquals(edited, converge());
  }

  @ParameterizedTest
  @EnumSource
  void smallPassesAddUpOnTheSender(Attack attack) throws IOException {
    encrypt(laptop.disk, attack, 0, ATTACKED, () -> laptop.pair.sync(Scan.CHANGES));
    assertFalse(laptop.trySync().isComplete());
    assertEquals(19, lostOriginals(cluster));
  }

  @ParameterizedTest
  @EnumSource
  void smallPassesAddUpOnAReceiver(Attack attack) throws IOException {
    encrypt(cluster, attack, 0, ATTACKED, () -> desktop.pair.sync(Scan.CHANGES));
    assertFalse(desktop.trySync().isComplete());
    assertEquals(19, lostOriginals(desktop.disk));
  }

  @Test
  void aLargeRoundIsSampledButHeldEntirely() throws IOException {
    encrypt(cluster, Attack.OVERWRITE, 0, FILES, () -> {});
    assertEquals(FILES, desktop.trySync().problems().size());
    assertEquals(original, desktop.disk.contents());
  }

  @Test
  void theHoldEndsWhenTheClusterIsRepairedAndLetsOtherEditsPass() throws IOException {
    encrypt(cluster, Attack.OVERWRITE);
    cluster.write("f", "edited");
    assertHeld("remotely", desktop.trySync());
    assertEquals("edited", desktop.disk.read("f"));

    for (int i = 0; i < ATTACKED; i++) {
      cluster.write(path(i), desktop.disk.read(path(i)));
    }
    converge();
  }

  @Test
  void aConfirmationDoesNotCoverLaterRewrites() throws IOException {
    encrypt(laptop.disk, Attack.OVERWRITE);
    laptop.trySync();
    encrypt(laptop.disk, Attack.OVERWRITE, ATTACKED, ATTACKED + 1, () -> {});
    Map<Problem.Kind, Long> kinds =
        laptop.trySync().problems().stream()
            .collect(Collectors.groupingBy(Problem::kind, Collectors.counting()));
    assertEquals(Map.of(Problem.Kind.DELETION, (long) ATTACKED, Problem.Kind.QUEUED, 1L), kinds);

    assertEquals(List.of("DELETION " + path(ATTACKED)), problems(laptop.pair.confirm()));
    assertHeld("locally", laptop.trySync());
    assertEquals(ATTACKED, lostOriginals(cluster));
  }

  @Test
  void movingTheHeldFilesDoesNotReleaseThem() throws IOException {
    encrypt(cluster, Attack.OVERWRITE, 0, ATTACKED, () -> desktop.pair.sync(Scan.CHANGES));
    cluster.rename("work", "locked");
    assertFalse(desktop.trySync().isComplete());
    assertEquals(original.get(path(20)), desktop.disk.read("locked/20.txt"));
  }

  @Test
  void mostOfASmallFolderIsEnough() throws IOException {
    laptop.disk.delete("work");
    for (int i = 0; i < 3; i++) {
      laptop.disk.write(path(i), document(i));
    }
    laptop.pair.syncOnce(MassDeletion.CONFIRM);
    encrypt(laptop.disk, Attack.OVERWRITE, 0, 3, () -> {});
    assertHeld("locally", laptop.trySync());
  }

  @Test
  void ordinaryWorkOnManyFilesIsNotHeld() throws IOException {
    for (int build = 0; build < 3; build++) {
      for (int i = 0; i < FILES; i++) {
        laptop.disk.write(path(i), document(i)); // A checkout, a formatter or a photo export.
      }
      for (int i = 0; i < ATTACKED; i++) {
        laptop.disk.write("vault/" + i, noise(300));
        laptop.disk.write("repository/.git/objects/" + build + i, "x\1" + noise(300));
        laptop.disk.write("dist/" + i + "-" + build + ".js", document(0));
        laptop.disk.write("dist/" + i + "-" + build + ".js.gz", "\37\213\10" + noise(800));
        laptop.disk.write("dist/" + i + "-" + build + ".js.br", noise(800));
        if (build > 0) {
          laptop.disk.delete("dist/" + i + "-" + (build - 1) + ".js");
        }
      }
      converge();
    }
  }
}
