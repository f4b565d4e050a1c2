package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// P2 and P5 while the kernel goes through directories without asking (ADR 0030). It does so for a
/// moment only, so a program keeps walking while the change is on its way.
class P2KernelNamesTest extends MountScene {
  private static final int ROUNDS = 4;
  private static final int LOOKS = 100;

  private Path dir = Path.of("");

  interface Change {
    void make() throws IOException;
  }

  @Test
  void aPathEndsWithAnyChangeOnItsWay() throws Exception {
    dir = mount("one").dir();
    for (int round = 0; round < ROUNDS; round++) {
      String moved = make("moved" + round);
      assertEnds(moved, () -> files().rename(at(moved + "/b"), at(moved + "/c"), false));

      String swapped = make("swapped" + round);
      files().createDirectory(at(swapped + "/c"), 0755);
      assertEnds(swapped, () -> files().exchange(at(swapped + "/c"), at(swapped + "/b")));

      String closed = make("closed" + round);
      assertEnds(closed, () -> files().setMode(at(closed), 0600));

      String own = make("own" + round);
      assertEnds(own, () -> Files.setPosixFilePermissions(dir.resolve(own), Set.of()));
    }
  }

  /// Of directories that are at rest the client holds other marks, and yet others from a listing.
  @Test
  void howeverTheMountHasLearntOfIt() throws Exception {
    dir = mount("one").dir();
    for (int round = 0; round < 2 * ROUNDS; round++) {
      make("a" + round);
    }
    try (FileChannel last = FileChannel.open(dir.resolve(make("last") + "/b/file"), READ)) {
      MountRequests.awaitKept(last, dir);
    }
    for (int round = 0; round < 2 * ROUNDS; round++) {
      String top = "a" + round;
      if (round % 2 == 0) {
        assertEquals("b", shell(dir, "ls " + top));
      }
      assertEnds(top, () -> files().rename(at(top + "/b"), at(top + "/c"), false));
    }
  }

  private String at(String path) {
    return remote + '/' + path;
  }

  private String make(String top) throws IOException {
    files().createDirectory(at(top), 0755);
    files().createDirectory(at(top + "/b"), 0755);
    Contents.overwrite(files(), at(top + "/b/file"), bytes(1));
    return top;
  }

  private void assertEnds(String top, Change change) throws Exception {
    assertEnds(dir, dir.resolve(top + "/b/file"), change);
  }

  /// @param file three names below the folder of a mount
  static void assertEnds(Path dir, Path file, Change change) throws Exception {
    await()
        .atMost(Duration.ofSeconds(40))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> lookups(dir, file) < 2 * LOOKS);
    FutureTask<Boolean> foundAfterwards =
        new FutureTask<>(
            () -> {
              change.make();
              return Files.isRegularFile(file);
            });
    Thread.ofPlatform().daemon().start(foundAfterwards);
    while (!foundAfterwards.isDone()) {
      var _ = Files.isRegularFile(file);
    }
    assertFalse(foundAfterwards.get(), file.toString());
  }

  private static long lookups(Path dir, Path file) throws IOException {
    long before = MountRequests.count(dir, "LOOKUP");
    for (int i = 0; i < LOOKS; i++) {
      assertTrue(Files.isRegularFile(file));
    }
    return MountRequests.count(dir, "LOOKUP") - before;
  }
}
