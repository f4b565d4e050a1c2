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
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Servers hang and die while programs work on a mount; nothing goes wrong.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExclusiveCluster
@Requires(Feature.FUSE)
class MountUnderFaultsTest {
  private static final List<String> NODES = List.of("s1", "s2", "s3", "s4");
  private static final int PIECES = 60;
  private static final int PIECE_BYTES = 512 * 1024;

  /// 64 MiB.
  private static final int LARGE_PIECES = 128;

  private static final int PAGE_BYTES = 4096;
  private static final int CHANGES = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private Optional<LocalCluster> cluster = Optional.empty();
  private Optional<MountProcess> mount = Optional.empty();

  @BeforeAll
  void start(LocalCluster given, @TempDir Path directory) throws Exception {
    cluster = Optional.of(given);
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

  private static byte[] piece(int number) {
    byte[] bytes = new byte[PIECE_BYTES];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  /// The kernel holds pages of a file while it waits for them. That must not keep the mount from
  /// taking back what it lets the kernel say of the same file (ADR 0030).
  @Test
  @Order(1)
  void p2WhatTheKernelKeepsIsTakenBackWhileAReadOfTheSameFileHangs() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path file = dir.resolve("hanging");
    try (Skerry alice = cluster.orElseThrow().connect("alice")) {
      try (FileWriter writer = alice.files().create("/demo/hanging", CreateOptions.defaults())) {
        writer.write(piece(1), 0, PIECE_BYTES);
      }
      NODES.forEach(cluster.orElseThrow()::pause);
      Process reader = new ProcessBuilder("sha256sum", file.toString()).start();
      try (FileChannel open = FileChannel.open(file, StandardOpenOption.READ)) {
        await().atMost(TIMEOUT).until(() -> waitsFor(reader, file));
        long[] changing = new long[CHANGES];
        for (int i = 0; i < CHANGES; i++) {
          MountRequests.awaitKept(open, dir);
          String mode = i % 2 == 0 ? "rw-r-----" : "rw-------";
          long began = System.nanoTime();
          alice.files().setMode("/demo/hanging", i % 2 == 0 ? 0640 : 0600);
          changing[i] = System.nanoTime() - began;
          assertEquals(mode, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        assertTrue(waitsFor(reader, file), "the read hangs all the time");
        Arrays.sort(changing);
        assertTrue(
            changing[CHANGES / 2] < Duration.ofMillis(500).toNanos(), "changes wait for leases");
      } finally {
        NODES.forEach(cluster.orElseThrow()::resume);
      }
      String sum = new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(piece(1));
      assertTrue(sum.startsWith(HexFormat.of().formatHex(digest)), sum);
    }
    cluster.orElseThrow().awaitStorageNodesUp(NODES.size());
  }

  /// So it moves no byte.
  @Test
  @Order(1)
  void aLargeFileIsCopiedWhileNoStorageNodeAnswers() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path original = dir.resolve("original");
    try (FileChannel file =
        FileChannel.open(original, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int i = 0; i < LARGE_PIECES; i++) {
        file.write(ByteBuffer.wrap(piece(i)));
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
      for (int i = 0; i < LARGE_PIECES; i++) {
        assertArrayEquals(piece(i), copy.readNBytes(PIECE_BYTES), "piece " + i);
      }
      assertEquals(-1, copy.read());
    }
  }

  /// Past the kernel's pages, so that nobody but the mount can have fetched ahead (ADR 0029).
  @Test
  @Order(1)
  void aFileIsFetchedAheadAndReadOnAfterItsStreamHasFailed(@TempDir Path home) throws Exception {
    LocalCluster servers = cluster.orElseThrow();
    byte[] content = MountScene.bytes(24 << 20);
    Files.write(mount.orElseThrow().dir().resolve("streamed"), content);
    CliRun commands = CliRun.of(servers, home, List.of("alice"));
    try (MountProcess hasty =
            MountProcess.start(commands, home.resolve("mount"), "--timeout", "5", "/demo");
        FileChannel file =
            FileChannel.open(
                hasty.dir().resolve("streamed"), StandardOpenOption.READ, MountScene.direct())) {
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
          .until(
              () -> {
                readUpTo(file, content, content.length);
                return true;
              });
    }
    servers.awaitStorageNodesUp(NODES.size());
  }

  @Test
  @Order(1)
  void aLogIsCommittedUnaskedAndOutlastsAnOutageOfAllStorageNodes(@TempDir Path home)
      throws Exception {
    LocalCluster servers = cluster.orElseThrow();
    CliRun commands = CliRun.of(servers, home, List.of("alice"));
    try (MountProcess hasty =
            MountProcess.start(
                commands, home.resolve("mount"), "--timeout", "5", "-o", "commit=0.2", "/demo");
        Skerry alice = servers.connect("alice")) {
      // Not of this JVM: each process that it starts closes its files, and that commits them.
      Process log = new ProcessBuilder("sh", "-c", "exec cat >> " + hasty.dir() + "/log").start();
      try (OutputStream out = log.getOutputStream()) {
        out.write(piece(0));
        awaitSize(alice, PIECE_BYTES);
        NODES.forEach(servers::kill);
        try {
          out.write(piece(1));
          await().atMost(TIMEOUT).until(() -> hasty.log().contains("is not committed yet"));
        } finally {
          NODES.forEach(servers::restart);
        }
        servers.awaitStorageNodesUp(NODES.size());
        out.write(piece(2));
        awaitSize(alice, 3 * PIECE_BYTES);
      }
      assertEquals(0, log.waitFor());
      try (FileReader reader = alice.files().open("/demo/log")) {
        byte[] all =
            ByteBuffer.allocate(3 * PIECE_BYTES).put(piece(0)).put(piece(1)).put(piece(2)).array();
        assertArrayEquals(all, reader.stream().readAllBytes());
      }
    }
  }

  private static void awaitSize(Skerry client, int bytes) {
    await().atMost(TIMEOUT).until(() -> client.files().stat("/demo/log").size() == bytes);
  }

  private static void readUpTo(FileChannel file, byte[] content, int end) throws IOException {
    ByteBuffer page = ByteBuffer.allocateDirect(2 * PAGE_BYTES).alignedSlice(PAGE_BYTES);
    for (int at = (int) file.position(); at < end; at += PAGE_BYTES) {
      file.read(page.clear().limit(PAGE_BYTES));
      assertEquals(ByteBuffer.wrap(content, at, PAGE_BYTES), page.flip(), "at " + at);
    }
  }

  /// Whether a process has a file open and does not run: nothing but a read can hold it.
  private static boolean waitsFor(Process process, Path file) throws IOException {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    String stat = Files.readString(proc.resolve("stat"));
    boolean runs = stat.charAt(stat.lastIndexOf(')') + 2) == 'R';
    try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
      for (Path descriptor : (Iterable<Path>) descriptors::iterator) {
        if (!runs && Files.readSymbolicLink(descriptor).equals(file)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  @Order(2)
  void aLeaderAndAStorageNodeDieWhileFilesAreWritten() throws Exception {
    Path dir = mount.orElseThrow().dir();
    Path big = dir.resolve("big");
    try (FileChannel file =
        FileChannel.open(big, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int i = 0; i < PIECES; i++) {
        if (i == PIECES / 4) {
          cluster.orElseThrow().kill(cluster.orElseThrow().awaitLeader(1));
        }
        if (i == PIECES / 2) {
          cluster.orElseThrow().kill("s2");
        }
        file.write(ByteBuffer.wrap(piece(i)));
        Files.write(dir.resolve("small-" + i), piece(i));
        if (i % 20 == 19) {
          file.force(true);
        }
      }
    }
    assertEquals((long) PIECES * PIECE_BYTES, Files.size(big));
    try (Skerry alice = cluster.orElseThrow().connect("alice");
        FileReader reader = alice.files().open("/demo/big")) {
      for (int i = 0; i < PIECES; i++) {
        byte[] seen = new byte[PIECE_BYTES];
        reader.read((long) i * PIECE_BYTES, seen, 0, PIECE_BYTES);
        assertArrayEquals(piece(i), seen, "piece " + i);
        assertArrayEquals(piece(i), Files.readAllBytes(dir.resolve("small-" + i)));
      }
    }
  }
}
