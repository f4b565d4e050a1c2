package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Conflict;
import io.skerry.sync.Scan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Content leaves its old place only after it has arrived in the new one.
class RefusedChangeTest extends TwoClientFixture {
  /// Ways to move `f` or `d/g` below `to`.
  enum Change {
    RENAME,
    RENAME_AND_REWRITE,
    MOVE_AND_SAVE_BY_RENAME,
    COPY_AND_DELETE,
    COPY_EDIT_AND_DELETE,
    DIRECTORY,
    OUT_OF_DELETED_DIRECTORY,
    CHAIN,
    ROTATION;

    void apply(MemoryTree tree) {
      switch (this) {
        case RENAME -> tree.rename("f", "to/x");
        case RENAME_AND_REWRITE -> {
          tree.rename("f", "to/x");
          tree.write("to/x", "rewritten");
        }
        case MOVE_AND_SAVE_BY_RENAME -> replace(tree, "to/f", "rewritten");
        case COPY_AND_DELETE -> replace(tree, "to/x", "old");
        case COPY_EDIT_AND_DELETE -> replace(tree, "to/x", "old\nand new");
        case DIRECTORY -> tree.rename("d", "to/d");
        case OUT_OF_DELETED_DIRECTORY -> {
          tree.rename("d/g", "to/x");
          tree.delete("d");
        }
        case CHAIN -> {
          tree.rename("f", "to/x");
          tree.rename("d/g", "f");
        }
        case ROTATION -> {
          tree.rename("f", "to/x");
          tree.write("f", "next");
        }
      }
    }

    private static void replace(MemoryTree tree, String path, String content) {
      tree.write(path, content);
      tree.delete("f");
    }
  }

  private void refuse(MemoryEndpoint endpoint, Refusal.Kind kind, String where) {
    endpoint.interceptor = new Refusal(kind, where);
  }

  /// Runs passes of every kind, with restarts, none of which may change the tree.
  private void assertHeld(MemoryTree target) throws IOException {
    Map<String, String> before = target.contents();
    for (Scan scan : Scan.values()) {
      assertFalse(laptop.pair.sync(scan).isComplete());
      assertEquals(before, target.contents());
      laptop.restart(laptop.options);
    }
  }

  private void assertCompletes(MemoryTree source) throws IOException {
    Map<String, String> expected = source.contents();
    laptop.local.interceptor = MemoryEndpoint.Interceptor.NONE;
    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    assertEquals(expected, converge());
  }

  private void createDestination() throws IOException {
    laptop.disk.write("to/other", "other");
    converge();
  }

  @ParameterizedTest
  @EnumSource
  void refusedUploadKeepsTheOriginal(Change change) throws IOException {
    createDestination();
    change.apply(laptop.disk);
    refuse(laptop.remote, Refusal.Kind.READ_ONLY, "to");
    assertHeld(cluster);
    assertCompletes(laptop.disk);
  }

  @ParameterizedTest
  @EnumSource
  void refusedDownloadKeepsTheOriginal(Change change) throws IOException {
    createDestination();
    change.apply(cluster);
    refuse(laptop.local, Refusal.Kind.NO_SPACE, "to");
    assertHeld(laptop.disk);
    assertCompletes(cluster);
  }

  @Test
  void busyOrUnreadableDestinationKeepsTheOriginal() throws IOException {
    createDestination();
    laptop.disk.write("to/x", "anything");
    laptop.disk.delete("f");
    refuse(laptop.local, Refusal.Kind.BUSY, "to");
    assertHeld(cluster);
    assertCompletes(laptop.disk);

    laptop.disk.rename("d/g", "to/g");
    laptop.disk.denyAccess("to");
    assertHeld(cluster);
    laptop.disk.allowAccess();
    assertCompletes(laptop.disk);
  }

  @Test
  void unreadableOriginalStaysUntilAFileThatMayBeItsNextVersionArrives() throws IOException {
    cluster.write("origin", "kept\nfirst\n");
    converge();
    cluster.delete("origin");
    cluster.write("moved", "kept\nsecond\n");
    laptop.disk.denyAccess("origin");
    refuse(laptop.local, Refusal.Kind.INVALID_NAME, "moved");

    assertEquals(List.of("ERROR moved", "ERROR origin"), problems(laptop.trySync()));
    assertEquals("kept\nfirst\n", laptop.disk.read("origin"));
  }

  @Test
  void originalStaysWhenTheDestinationIsRewrittenLater() throws IOException {
    createDestination();
    laptop.disk.rename("f", "to/x");
    refuse(laptop.remote, Refusal.Kind.NO_SPACE, "to");
    assertHeld(cluster);
    laptop.disk.write("~", "nothing in common");
    laptop.disk.rename("~", "to/x");
    assertHeld(cluster);
    laptop.disk.delete("to/x");
    assertTrue(laptop.pair.sync(Scan.CHANGES).isComplete());
    assertFalse(cluster.entry("f").isPresent());
  }

  @Test
  void deletionInALaterPassWaitsForTheCopy() throws IOException {
    createDestination();
    laptop.disk.write("to/x", "old");
    refuse(laptop.remote, Refusal.Kind.NO_SPACE, "to");
    assertHeld(cluster);
    laptop.disk.delete("f");
    assertHeld(cluster);
  }

  @Test
  void unrelatedDeletionsGoAheadAndFreeSpace() throws IOException {
    laptop.disk.write("new", "something else");
    laptop.disk.delete("f");
    refuse(laptop.remote, Refusal.Kind.NO_SPACE, "");
    assertEquals(List.of("ERROR new"), problems(laptop.trySync()));
    assertFalse(cluster.entry("f").isPresent());
  }

  @Test
  void refusedMoveOfManyFilesIsNoMassDeletion() throws IOException {
    for (int i = 0; i < 30; i++) {
      laptop.disk.write("d/" + i, "file " + i);
    }
    converge();
    laptop.disk.rename("d", "e");
    refuse(laptop.remote, Refusal.Kind.INVALID_NAME, "e");
    assertTrue(problems(laptop.trySync()).stream().allMatch(it -> it.startsWith("ERROR")));
    assertCompletes(laptop.disk);
  }

  @Test
  void swapIsNotHalfAppliedWhenRenamesAreRefused() throws IOException {
    laptop.disk.rename("f", "~");
    laptop.disk.rename("d/g", "f");
    laptop.disk.rename("~", "d/g");
    refuse(laptop.remote, Refusal.Kind.STICKY, "");
    assertHeld(cluster);
    assertCompletes(laptop.disk);
  }

  private void assertTypeChangeKeeps(String content, Consumer<MemoryTree> change)
      throws IOException {
    change.accept(laptop.disk);
    refuse(laptop.remote, Refusal.Kind.NO_SPACE, "");
    assertHeld(cluster);
    assertTrue(cluster.contents().containsValue(content));
    assertCompletes(laptop.disk);
  }

  @Test
  void fileMovesIntoADirectoryOfItsName() throws IOException {
    assertTypeChangeKeeps(
        "old",
        tree -> {
          tree.rename("f", "~");
          tree.makeDirectories("f");
          tree.rename("~", "f/index");
        });
  }

  @Test
  void fileTakesTheNameOfItsDirectory() throws IOException {
    assertTypeChangeKeeps(
        "child",
        tree -> {
          tree.rename("d/g", "~");
          tree.delete("d");
          tree.rename("~", "d");
        });
  }

  @Test
  void directoryStaysUntilTheFileThatReplacesItFits() throws IOException {
    assertTypeChangeKeeps(
        "child",
        tree -> {
          tree.delete("d");
          tree.write("d", "an archive");
        });
  }

  @Test
  void editedFileChangesItsCaseOnADiskThatIgnoresCase() throws IOException {
    laptop.disk.ignoresCase = true;
    cluster.write("F", "old\nand new");
    cluster.delete("f");
    assertCompletes(cluster);
  }

  @Test
  void failedResolutionKeepsBothVersions() throws IOException {
    cluster.write("f", "remote");
    laptop.disk.write("f", "local");
    Map<String, String> before = converge();
    String copy = laptop.pair.conflicts().get(0).copy().orElseThrow();
    refuse(laptop.local, Refusal.Kind.STICKY, copy);
    assertThrows(IOException.class, () -> laptop.pair.resolve("f", Conflict.Choice.LOCAL));
    assertEquals(before, converge());
  }

  @Test
  void directoryStaysClosedWhileAnEntryCannotBeRemoved() throws IOException {
    laptop.disk.chmod("d", 0700);
    converge();
    laptop.disk.delete("d/g");
    laptop.disk.chmod("d", 0755);
    refuse(laptop.remote, Refusal.Kind.STICKY, "d");
    assertHeld(cluster);
    assertEquals(0700, cluster.entry("d").attributes().mode());
    assertCompletes(laptop.disk);
    assertEquals(0755, cluster.entry("d").attributes().mode());
  }
}
