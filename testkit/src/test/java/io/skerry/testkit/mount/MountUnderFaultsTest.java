package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Tests I/O on a mount while servers are paused and killed.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExclusiveCluster
@Requires(Feature.FUSE)
@Order(2)
@Tag("long")
class MountUnderFaultsTest {
  private static final List<String> NODES = List.of("s1", "s2", "s3", "s4");
  private static final int SEGMENTS = 60;
  private static final int SEGMENT_BYTES = 512 * 1024;

  /// 64 MiB.
  private static final int LARGE_FILE_SEGMENTS = 128;

  private static final int PAGE_BYTES = 4096;
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private Optional<LocalCluster> cluster = Optional.empty();
  private Optional<MountProcess> mount = Optional.empty();

  @BeforeAll
  void start(LocalCluster testCluster, @TempDir Path directory) throws Exception {
    cluster = Optional.of(testCluster);
    mount =
        Optional.of(
            MountProcess.start(
                cluster.get(),
                "alice",
                "/demo",
                directory.resolve("mount"),
                directory.resolve("home")));
  }

  @AfterAll
  void stop() {
    mount.ifPresent(MountProcess::close);
  }

  private static byte[] segment(int number) {
    byte[] bytes = new byte[SEGMENT_BYTES];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  /// The kernel locks a file's pages during a read. This must not block invalidation of the file's
  /// cached attributes (ADR 0030).
  @Test
  @Order(1)
  void p2KernelCacheIsInvalidatedDuringBlockedRead() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path file = dir.resolve("hanging");
    try (Skerry alice = cluster.orElseThrow().connect("alice")) {
      try (FileWriter writer = alice.files().create("/demo/hanging", CreateOptions.defaults())) {
        writer.write(segment(1), 0, SEGMENT_BYTES);
      }
      NODES.forEach(cluster.orElseThrow()::pause);
      Process reader = new ProcessBuilder("sha256sum", file.toString()).start();
      try (FileChannel open = FileChannel.open(file, StandardOpenOption.READ)) {
        await().atMost(TIMEOUT).until(() -> isBlockedOn(reader, file));
        MountRequests.awaitAcknowledgedRecalls(
            open,
            dir,
            round -> alice.files().setMode("/demo/hanging", round % 2 == 0 ? 0640 : 0600),
            round ->
                assertEquals(
                    round % 2 == 0 ? "rw-r-----" : "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file))));
        assertTrue(isBlockedOn(reader, file), "the read must still be blocked");
      } finally {
        NODES.forEach(cluster.orElseThrow()::resume);
      }
      String sum = new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(segment(1));
      assertTrue(sum.startsWith(HexFormat.of().formatHex(digest)), sum);
    }
    cluster.orElseThrow().awaitStorageNodesUp(NODES.size());
  }

  /// Proves that the copy transfers no data.
  @Test
  @Order(1)
  void copiesLargeFileWhileStorageNodesArePaused() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path original = dir.resolve("original");
    try (FileChannel file =
        FileChannel.open(original, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int i = 0; i < LARGE_FILE_SEGMENTS; i++) {
        file.write(ByteBuffer.wrap(segment(i)));
      }
    }
    NODES.forEach(cluster.orElseThrow()::pause);
    try {
      Files.copy(original, dir.resolve("copy"));
    } finally {
      NODES.forEach(cluster.orElseThrow()::resume);
    }
    cluster.orElseThrow().awaitStorageNodesUp(NODES.size());
    Files.delete(original);
    try (InputStream copy = Files.newInputStream(dir.resolve("copy"))) {
      for (int i = 0; i < LARGE_FILE_SEGMENTS; i++) {
        assertArrayEquals(segment(i), copy.readNBytes(SEGMENT_BYTES), "segment " + i);
      }
      assertEquals(-1, copy.read());
    }
  }

  /// Uses O_DIRECT so that any read-ahead comes from the mount, not the kernel (ADR 0029).
  @Test
  @Order(1)
  void readsAheadAndResumesAfterStreamFailure(@TempDir Path home) throws Exception {
    LocalCluster servers = cluster.orElseThrow();
    byte[] content = MountFixture.bytes(24 << 20);
    Files.write(mount.orElseThrow().dir().resolve("streamed"), content);
    CliRun commands = CliRun.of(servers, home, List.of("alice"));
    try (MountProcess shortTimeoutMount =
            MountProcess.start(commands, home.resolve("mount"), "--timeout", "5", "/demo");
        FileChannel file =
            FileChannel.open(
                shortTimeoutMount.dir().resolve("streamed"),
                StandardOpenOption.READ,
                MountFixture.direct())) {
      readUpTo(file, content, 4 * PAGE_BYTES);
      NODES.forEach(servers::kill);
      try {
        readUpTo(file, content, 1 << 20);
        assertThrows(IOException.class, () -> readUpTo(file, content, content.length));
      } finally {
        NODES.forEach(servers::restart);
      }
      await()
          .atMost(TIMEOUT)
          .ignoreException(IOException.class)
          .until(() -> {
            readUpTo(file, content, content.length);
            return true;
          });
    }
    servers.awaitStorageNodesUp(NODES.size());
  }

  @Test
  @Order(1)
  void periodicWriteBackSurvivesStorageOutage(@TempDir Path home) throws Exception {
    LocalCluster servers = cluster.orElseThrow();
    CliRun commands = CliRun.of(servers, home, List.of("alice"));
    try (MountProcess shortTimeoutMount =
            MountProcess.start(
                commands, home.resolve("mount"), "--timeout", "5", "-o", "commit=0.2", "/demo");
        Skerry alice = servers.connect("alice")) {
      // Write from a child process. Any process that this JVM starts closes the inherited
      // descriptors, which would trigger a commit.
      Process log =
          new ProcessBuilder("sh", "-c", "exec cat >> " + shortTimeoutMount.dir() + "/log").start();
      try (OutputStream out = log.getOutputStream()) {
        out.write(segment(0));
        awaitSize(alice, SEGMENT_BYTES);
        NODES.forEach(servers::kill);
        try {
          out.write(segment(1));
          await()
              .atMost(TIMEOUT)
              .until(() -> shortTimeoutMount.log().contains("write-back failed"));
        } finally {
          NODES.forEach(servers::restart);
        }
        servers.awaitStorageNodesUp(NODES.size());
        out.write(segment(2));
        awaitSize(alice, 3 * SEGMENT_BYTES);
      }
      assertEquals(0, log.waitFor());
      try (FileReader reader = alice.files().open("/demo/log")) {
        byte[] all =
            ByteBuffer.allocate(3 * SEGMENT_BYTES)
                .put(segment(0))
                .put(segment(1))
                .put(segment(2))
                .array();
        assertArrayEquals(all, reader.stream().readAllBytes());
      }
    }
  }

  private static void awaitSize(Skerry client, int bytes) {
    await().atMost(TIMEOUT).until(() -> client.files().stat("/demo/log").size() == bytes);
  }

  private static void readUpTo(FileChannel file, byte[] content, int end) throws IOException {
    ByteBuffer page = ByteBuffer.allocateDirect(2 * PAGE_BYTES).alignedSlice(PAGE_BYTES);
    for (int offset = (int) file.position(); offset < end; offset += PAGE_BYTES) {
      file.read(page.clear().limit(PAGE_BYTES));
      assertEquals(ByteBuffer.wrap(content, offset, PAGE_BYTES), page.flip(), "at " + offset);
    }
  }

  /// Returns whether the process has the file open and is not runnable, which implies a blocked
  /// read.
  private static boolean isBlockedOn(Process process, Path file) throws IOException {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    String stat = Files.readString(proc.resolve("stat"));
    boolean runnable = stat.charAt(stat.lastIndexOf(')') + 2) == 'R';
    try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
      for (Path descriptor : (Iterable<Path>) descriptors::iterator) {
        if (!runnable && Files.readSymbolicLink(descriptor).equals(file)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  @Order(2)
  void writesSurviveLeaderAndStorageNodeFailure() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path big = dir.resolve("big");
    try (FileChannel file =
        FileChannel.open(big, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int i = 0; i < SEGMENTS; i++) {
        if (i == SEGMENTS / 4) {
          cluster.orElseThrow().kill(cluster.orElseThrow().awaitLeader(1));
        }
        if (i == SEGMENTS / 2) {
          cluster.orElseThrow().kill("s2");
        }
        file.write(ByteBuffer.wrap(segment(i)));
        Files.write(dir.resolve("small-" + i), segment(i));
        if (i % 20 == 19) {
          file.force(true);
        }
      }
    }
    assertEquals((long) SEGMENTS * SEGMENT_BYTES, Files.size(big));
    try (Skerry alice = cluster.orElseThrow().connect("alice");
        FileReader reader = alice.files().open("/demo/big")) {
      for (int i = 0; i < SEGMENTS; i++) {
        byte[] actual = new byte[SEGMENT_BYTES];
        reader.read((long) i * SEGMENT_BYTES, actual, 0, SEGMENT_BYTES);
        assertArrayEquals(segment(i), actual, "segment " + i);
        assertArrayEquals(segment(i), Files.readAllBytes(dir.resolve("small-" + i)));
      }
    }
  }
}
