package io.skerry.testkit.mount;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Tests mount behavior outside the shared contract: multiple handles and mounts, unlinked files,
/// memory mapping and startup.
@Order(1)
class MountTest extends MountFixture {
  private static final StandardOpenOption APPEND = StandardOpenOption.APPEND;

  @Test
  void handlesOfOneFileSeeEachOthersWrites() throws Exception {
    Path file = dir("one").resolve("file");
    try (FileChannel one = FileChannel.open(file, CREATE, READ, WRITE);
        FileChannel other = FileChannel.open(file, READ, WRITE)) {
      one.write(ByteBuffer.wrap(bytes(10_000)), 0);
      assertEquals(10_000, other.size());
      assertArrayEquals(bytes(10_000), read(other, 0, 20_000));
      other.write(ByteBuffer.wrap(new byte[100]), 500);
      assertArrayEquals(new byte[100], read(one, 500, 100));
      one.truncate(600);
      assertEquals(600, other.size());
    }
    byte[] expected = Arrays.copyOf(bytes(10_000), 600);
    Arrays.fill(expected, 500, 600, (byte) 0);
    assertArrayEquals(expected, readCommitted("file"));
  }

  @Test
  void metricsOptionExportsRequestsErrorsAndBytes() throws Exception {
    int port;
    try (ServerSocket socket = new ServerSocket(0)) {
      port = socket.getLocalPort();
    }
    CliRun cli = CliRun.of(cluster.orElseThrow(), directory.resolve("home"), List.of("alice"));
    Contents.write(files(), remote + "/old", bytes(5_000));
    try (var mount =
        MountProcess.start(cli, directory.resolve("mount"), "-o", "metrics=" + port, remote)) {
      assertArrayEquals(bytes(5_000), Files.readAllBytes(mount.dir().resolve("old")));
      Path dir = Files.createDirectory(mount.dir().resolve("dir"));
      Files.write(dir.resolve("new"), bytes(7_000));
      assertThrows(IOException.class, () -> Files.delete(dir));
      try (var page = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
        String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        List<String> expected =
            List.of(
                "skerry_mount_read_bytes_total 5000.0",
                "skerry_mount_written_bytes_total 7000.0",
                "skerry_mount_request_duration_seconds_count{operation=\"mkdir\"} 1",
                "skerry_mount_errors_total{errno=\"ENOTEMPTY\",operation=\"rmdir\"} 1.0");
        assertTrue(metrics.lines().toList().containsAll(expected), metrics);
      }
    }
  }

  /// The mount caches entries that have been unchanged for a second.
  @Test
  void remoteChangeInvalidatesCachedEntries() throws Exception {
    Path dir = dir("one");
    files().createSymbolicLink(remote + "/link", "0");
    for (int round = 0; round < 4; round++) {
      String target = Integer.toString(round);
      await()
          .during(Duration.ofMillis(1_500))
          .atMost(Duration.ofSeconds(30))
          .until(() -> listLinks(dir).equals(List.of("link -> " + target)));
      files().delete(remote + "/link");
      assertEquals(List.of(), listLinks(dir));
      files().createSymbolicLink(remote + "/link", Integer.toString(round + 1));
      assertEquals(List.of("link -> " + (round + 1)), listLinks(dir));
    }
  }

  /// Lists a directory of symbolic links as `name -> target`.
  private static List<String> listLinks(Path dir) throws IOException {
    List<String> links = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir)) {
      for (Path entry : entries) {
        links.add(entry.getFileName() + " -> " + Files.readSymbolicLink(entry));
      }
    }
    return links;
  }

  @Test
  void mountsAreCloseToOpenConsistent() throws Exception {
    Path one = dir("one");
    Path other = dir("other");
    for (int i = 1; i <= 10; i++) {
      Files.write(one.resolve("file"), bytes(i * 1_000));
      assertArrayEquals(bytes(i * 1_000), Files.readAllBytes(other.resolve("file")));
      Files.write(other.resolve("file"), bytes(i * 1_000 + 1));
      assertArrayEquals(bytes(i * 1_000 + 1), Files.readAllBytes(one.resolve("file")));
    }
    Files.createDirectories(one.resolve("a/b"));
    Files.write(one.resolve("a/b/c"), bytes(5));
    Files.move(other.resolve("a"), other.resolve("moved"));
    assertFalse(Files.exists(one.resolve("a/b/c")));
    assertArrayEquals(bytes(5), Files.readAllBytes(one.resolve("moved/b/c")));
    Files.delete(one.resolve("moved/b/c"));
    assertFalse(Files.exists(other.resolve("moved/b/c")));
  }

  @Test
  void appendsFromTwoMountsAreNotLost() throws Exception {
    Path one = dir("one").resolve("log");
    Path other = dir("other").resolve("log");
    try (FileChannel first = FileChannel.open(one, CREATE, APPEND);
        FileChannel second = FileChannel.open(other, APPEND)) {
      for (int i = 0; i < 20; i++) {
        first.write(ByteBuffer.wrap(bytes(100)));
        second.write(ByteBuffer.wrap(bytes(70)));
        if (i % 3 == 0) {
          first.force(true);
        }
        if (i % 4 == 0) {
          second.force(true);
        }
      }
    }
    assertEquals(20 * 170, Files.size(one));
    assertEquals(20 * 170, readCommitted("log").length);
  }

  @Test
  void unlinkedFileIsUsableUntilClosed() throws Exception {
    Path dir = dir("one");
    Path file = Files.createDirectory(dir.resolve("inner")).resolve("file");
    Files.write(file, bytes(5_000));
    try (FileChannel open = FileChannel.open(file, READ, WRITE)) {
      Files.delete(file);
      assertFalse(Files.exists(file));
      assertEquals(List.of(), names(dir.resolve("inner")));
      open.write(ByteBuffer.wrap(bytes(300)), 5_000);
      open.force(true);
      assertEquals(5_300, open.size());
      assertArrayEquals(bytes(300), read(open, 5_000, 1_000));
      Files.delete(dir.resolve("inner"));
      assertArrayEquals(bytes(5_000), read(open, 0, 5_000));
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> files().list(remote).toList().isEmpty());
  }

  @Test
  void replacedFileIsReadableThroughOpenHandle() throws Exception {
    Path dir = dir("one");
    Files.write(dir.resolve("old"), bytes(400));
    Files.write(dir.resolve("new"), bytes(7));
    try (FileChannel open = FileChannel.open(dir.resolve("old"), READ)) {
      Files.move(dir.resolve("new"), dir.resolve("old"), REPLACE_EXISTING, ATOMIC_MOVE);
      assertArrayEquals(bytes(7), Files.readAllBytes(dir.resolve("old")));
      assertArrayEquals(bytes(400), read(open, 0, 1_000));
      assertEquals(List.of("old"), names(dir));
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> files().list(remote).toList().size() == 1);
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  /// Uses O_DIRECT so that every read reaches the mount and exercises its buffer reuse.
  @Test
  void sequentialReadsAreCorrectAcrossSeeksAndWrites() throws Exception {
    int page = 4096;
    byte[] expected = bytes(24 << 20);
    Path file = Files.write(dir("one").resolve("file"), expected);
    Random random = new Random(1);
    ByteBuffer buffer = ByteBuffer.allocateDirect(2 << 20).alignedSlice(page);
    try (FileChannel writer = FileChannel.open(file, WRITE);
        FileChannel reader = FileChannel.open(file, READ, direct())) {
      for (int run = 0; run < 12; run++) {
        int offset = run == 0 ? 0 : random.nextInt(expected.length / page) * page;
        if (run % 3 == 2) {
          int pastEof = expected.length + 100_000; // leaves a hole
          expected = Arrays.copyOf(expected, pastEof + 9);
          writer.write(ByteBuffer.wrap(expected, pastEof, 9), pastEof);
          Arrays.fill(expected, offset + 7, offset + 99, (byte) run);
          writer.write(ByteBuffer.wrap(expected, offset + 7, 92), offset + 7);
        }
        while (offset < expected.length) {
          int length = (1 + random.nextInt(256)) * page;
          int count = reader.read(buffer.clear().limit(length), offset);
          assertEquals(Math.min(length, expected.length - offset), count);
          assertEquals(
              -1, buffer.flip().mismatch(ByteBuffer.wrap(expected, offset, count)), "at " + offset);
          offset += count;
        }
      }
    }
  }

  @Test
  void raisesKernelReadAheadWhenPermitted() throws Exception {
    long device = (Long) Files.getAttribute(dir("one"), "unix:dev");
    long minor = (device & 0xff) | ((device >> 12) & 0xffff_ff00L);
    Path setting = Path.of("/sys/class/bdi/0:" + minor, "read_ahead_kb");
    assertEquals(Files.isWritable(setting), Files.readString(setting).strip().equals("512"));
  }

  @Test
  void filesCanBeMapped() throws Exception {
    Path file = dir("one").resolve("file");
    Files.write(file, bytes(100_000));
    assertArrayEquals(bytes(100_000), readMapped(file));
    String write =
        """
        descriptor = os.open('file', os.O_RDWR)
        memory = mmap.mmap(descriptor, 0)
        memory[50000:50010] = bytes(10)
        memory.flush()
        os.fsync(descriptor)
        """;
    assertEquals("", python(dir("one"), write));
    assertArrayEquals(new byte[10], Arrays.copyOfRange(readCommitted("file"), 50_000, 50_010));
    assertEquals(100_000, readCommitted("file").length);
  }

  @Test
  void listingIsCompleteWhileEntriesAreDeleted() throws Exception {
    Path dir = dir("one");
    int count = 200; // needs several READDIR requests
    IntStream.range(0, count)
        .parallel()
        .forEach(
            i -> assertDoesNotThrow(() -> files().createDirectory(remote + "/entry-" + i, 0755)));
    assertEquals(
        IntStream.range(0, count).mapToObj(i -> "entry-" + i).sorted().toList(), names(dir));
    try (Stream<Path> entries = Files.list(dir)) {
      for (Path entry : (Iterable<Path>) entries::iterator) {
        Files.delete(entry);
      }
    }
    assertEquals(List.of(), names(dir));
  }

  @Test
  void honorsStalenessAndReadOnlyOptions() throws Exception {
    Path home = Files.createDirectories(directory.resolve("home"));
    CliRun commands = CliRun.of(cluster.orElseThrow(), home, List.of("alice"));
    MountProcess mount =
        MountProcess.start(
            commands, directory.resolve("kept"), "-o", "staleness=60,threads=3", remote);
    mounts.add(mount);
    Path dir = mount.dir();
    for (int i = 0; i < 100; i++) {
      Files.write(dir.resolve("file-" + i), bytes(i % 7));
    }
    for (int round = 0; round < 3; round++) {
      List<String> names = names(dir);
      assertEquals(100, names.size());
      for (int i = 0; i < 100; i++) {
        assertEquals(i % 7, Files.size(dir.resolve("file-" + i)));
      }
    }
    assertTrue(MountRequests.count(dir, "READDIRPLUS") > 0);
    Files.write(dir.resolve("file-3"), bytes(500));
    assertEquals(500, Files.size(dir.resolve("file-3")));
    Files.delete(dir.resolve("file-4"));
    assertFalse(Files.exists(dir.resolve("file-4")));
    Path readOnly = directory.resolve("read-only");
    mounts.add(MountProcess.start(commands, readOnly, "-o", "ro,noexec", remote));
    assertArrayEquals(bytes(500), Files.readAllBytes(readOnly.resolve("file-3")));
    assertThrows(IOException.class, () -> Files.delete(readOnly.resolve("file-3")));
    String table = Files.readString(Path.of("/proc/self/mountinfo"));
    assertTrue(table.contains(readOnly + " ro,nosuid,nodev,noexec,"), table);
  }

  @Test
  void rejectsDuplicateMountAndNonDirectory() throws Exception {
    Path dir = mount("one").dir();
    IllegalStateException duplicate = assertThrows(IllegalStateException.class, () -> mount("one"));
    assertTrue(duplicate.toString().contains("already mounted"), duplicate.toString());
    Files.write(dir.resolve("file"), bytes(3));
    remote = remote + "/file";
    IllegalStateException file = assertThrows(IllegalStateException.class, () -> mount("other"));
    assertTrue(file.toString().contains("Not a directory"), file.toString());
  }
}
