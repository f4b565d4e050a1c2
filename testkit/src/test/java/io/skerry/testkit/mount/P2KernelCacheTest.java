package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/// P2 with kernel caching (ADR 0030): a change through one mount is immediately visible through
/// another.
class P2KernelCacheTest extends MountFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  @Test
  void attributesOfOpenFilesAreNeverStale() throws Exception {
    Path one = mount("one").dir();
    Path other = mount("other").dir();
    Files.write(one.resolve("file"), bytes(1_000));
    try (FileChannel open = FileChannel.open(other.resolve("file"), READ)) {
      for (int round = 1; round <= 3; round++) {
        MountRequests.awaitCached(open, other);
        Files.write(one.resolve("file"), bytes(1_000 + round));
        assertEquals(1_000 + round, open.size());

        MountRequests.awaitCached(open, other);
        Files.setPosixFilePermissions(
            one.resolve("file"),
            PosixFilePermissions.fromString(round % 2 == 0 ? "rw-------" : "rw-r-----"));
        assertEquals(
            round % 2 == 0 ? "rw-------" : "rw-r-----",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(other.resolve("file"))));

        MountRequests.awaitCached(open, other);
        FileTime time = FileTime.fromMillis(1_000_000_000_000L + round);
        Files.setLastModifiedTime(one.resolve("file"), time);
        assertEquals(time, Files.getLastModifiedTime(other.resolve("file")));
      }
    }
  }

  @Test
  void remoteChangeIsVisibleWithoutWaitingForLeaseExpiry() throws Exception {
    Path dir = mount("one").dir();
    Files.write(dir.resolve("file"), bytes(100));
    try (FileChannel open = FileChannel.open(dir.resolve("file"), READ)) {
      MountRequests.awaitAcknowledgedRecalls(
          open,
          dir,
          round -> files().truncate(remote + "/file", 100 + round),
          round -> assertEquals(100 + round, open.size()));
    }
  }

  @Test
  void writeClearsSetIdBitsWithoutGetxattr() throws Exception {
    Path dir = mount("one").dir();
    Files.write(dir.resolve("file"), bytes(1));
    try (FileChannel open = FileChannel.open(dir.resolve("file"), StandardOpenOption.WRITE)) {
      long before = MountRequests.count(dir, "GETXATTR");
      for (int i = 0; i < 100; i++) {
        open.write(ByteBuffer.allocate(4_096));
      }
      assertTrue(MountRequests.count(dir, "GETXATTR") - before < 10);

      files().setMode(remote + "/file", 04755);
      open.write(ByteBuffer.allocate(1));
    }
    assertEquals(0755, files().stat(remote + "/file").mode());
  }

  @Test
  void namesAndDataAreNeverStale() throws Exception {
    Path one = mount("one").dir();
    Path other = mount("other").dir();
    Files.createDirectories(one.resolve("a/b"));
    for (int round = 1; round <= 3; round++) {
      byte[] content = bytes(5_000 + round);
      Files.write(one.resolve("a/b/file"), content);
      eventually(() -> Files.size(other.resolve("a/b/file")) == content.length);
      for (int i = 0; i < 3; i++) {
        byte[] changed = bytes(6_000 + 10 * round + i);
        Files.write(one.resolve("a/b/file"), changed);
        assertArrayEquals(changed, Files.readAllBytes(other.resolve("a/b/file")));
        assertArrayEquals(changed, readMapped(other.resolve("a/b/file")));
      }
      Files.move(one.resolve("a/b"), one.resolve("a/c"));
      assertFalse(Files.exists(other.resolve("a/b/file")));
      assertTrue(Files.exists(other.resolve("a/c/file")));
      Files.delete(other.resolve("a/c/file"));
      assertFalse(Files.exists(one.resolve("a/c/file")));
      Files.move(other.resolve("a/c"), other.resolve("a/b"));
      assertTrue(Files.isDirectory(one.resolve("a/b")));
    }
  }
}
