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

/// P2 and P5 while the kernel resolves paths from cached dentries (ADR 0030). The leases are short,
/// so the tests keep resolving the path while the mutation is in flight.
class P2KernelDentriesTest extends MountFixture {
  private static final int ROUNDS = 4;
  private static final int PROBES = 100;

  private Path dir = Path.of("");

  interface Change {
    void apply() throws IOException;
  }

  @Test
  void changingAncestorInvalidatesPath() throws Exception {
    dir = mount("one").dir();
    for (int round = 0; round < ROUNDS; round++) {
      String moved = createTree("moved" + round);
      assertInvalidates(
          moved, () -> files().rename(remotePath(moved + "/b"), remotePath(moved + "/c"), false));

      String swapped = createTree("swapped" + round);
      files().createDirectory(remotePath(swapped + "/c"), 0755);
      assertInvalidates(
          swapped, () -> files().exchange(remotePath(swapped + "/c"), remotePath(swapped + "/b")));

      String restricted = createTree("closed" + round);
      assertInvalidates(restricted, () -> files().setMode(remotePath(restricted), 0600));

      String local = createTree("own" + round);
      assertInvalidates(local, () -> Files.setPosixFilePermissions(dir.resolve(local), Set.of()));
    }
  }

  /// The client's invalidation keys differ for recently modified directories, idle directories and
  /// entries cached from a listing.
  @Test
  void renameInvalidatesIdleAndListedDirectories() throws Exception {
    dir = mount("one").dir();
    for (int round = 0; round < 2 * ROUNDS; round++) {
      createTree("a" + round);
    }
    try (FileChannel last = FileChannel.open(dir.resolve(createTree("last") + "/b/file"), READ)) {
      MountRequests.awaitCached(last, dir);
    }
    for (int round = 0; round < 2 * ROUNDS; round++) {
      String top = "a" + round;
      if (round % 2 == 0) {
        assertEquals("b", shell(dir, "ls " + top));
      }
      assertInvalidates(
          top, () -> files().rename(remotePath(top + "/b"), remotePath(top + "/c"), false));
    }
  }

  private String remotePath(String path) {
    return remote + '/' + path;
  }

  private String createTree(String top) throws IOException {
    files().createDirectory(remotePath(top), 0755);
    files().createDirectory(remotePath(top + "/b"), 0755);
    Contents.overwrite(files(), remotePath(top + "/b/file"), bytes(1));
    return top;
  }

  private void assertInvalidates(String top, Change change) throws Exception {
    assertInvalidates(dir, dir.resolve(top + "/b/file"), change);
  }

  /// Waits until the path is cached, then asserts that it stops resolving as soon as `change`
  /// returns.
  ///
  /// @param file a path three components below the mount point `dir`
  static void assertInvalidates(Path dir, Path file, Change change) throws Exception {
    await()
        .atMost(Duration.ofSeconds(40))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> countLookups(dir, file) < 2 * PROBES);
    FutureTask<Boolean> foundAfterwards =
        new FutureTask<>(() -> {
          change.apply();
          return Files.isRegularFile(file);
        });
    Thread.ofPlatform().daemon().start(foundAfterwards);
    while (!foundAfterwards.isDone()) {
      var _ = Files.isRegularFile(file);
    }
    assertFalse(foundAfterwards.get(), file.toString());
  }

  private static long countLookups(Path dir, Path file) throws IOException {
    long before = MountRequests.count(dir, "LOOKUP");
    for (int i = 0; i < PROBES; i++) {
      assertTrue(Files.isRegularFile(file));
    }
    return MountRequests.count(dir, "LOOKUP") - before;
  }
}
