package io.skerry.testkit.contract;

import static io.skerry.testkit.contract.NioChannels.bytes;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Two clients use the same files and names without locks; neither may see spurious errors (ADR
/// 0015).
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedFilesTest {
  private static final String DIR = "/demo/shared-files/";

  /// Exceeds one page of extents.
  private static final int EXTENTS = 1_200;

  private static final int STEP = 100;
  private static final int ROUNDS = 20;

  private Skerry alice;
  private FileSystem one;
  private FileSystem other;

  @BeforeAll
  void connect(LocalCluster cluster) throws IOException {
    alice = cluster.connect("alice");
    Map<String, ?> settings = Map.of("client", cluster.config("alice", "a"));
    one = FileSystems.newFileSystem(URI.create("skerry://one-of-two/"), settings);
    other = FileSystems.newFileSystem(URI.create("skerry://other-of-two/"), settings);
    Files.createDirectory(one.getPath(DIR));
  }

  @AfterAll
  void close() throws IOException {
    one.close();
    other.close();
    alice.close();
  }

  /// Writes a file with many extents and returns its data.
  private byte[] writeFragmented(String name) throws IOException {
    byte[] content = new byte[EXTENTS * STEP];
    try (FileChannel file = FileChannel.open(other.getPath(DIR, name), CREATE, WRITE)) {
      for (int offset = STEP / 2; offset < content.length; offset += STEP) {
        Arrays.fill(content, offset, offset + STEP / 2, (byte) (1 + offset % 127));
        file.write(ByteBuffer.wrap(content, offset, STEP / 2), offset);
      }
    }
    return content;
  }

  /// Commits a new version of the file with unchanged data.
  private int commit(String name) throws IOException {
    try (FileChannel file = FileChannel.open(other.getPath(DIR, name), WRITE)) {
      return file.write(ByteBuffer.allocate(1), 0);
    }
  }

  @Test
  void writableChannelReadsAfterConcurrentCommit() throws Exception {
    byte[] content = writeFragmented("table");
    for (boolean positional : List.of(true, false)) {
      try (FileChannel file = FileChannel.open(one.getPath(DIR, "table"), READ, WRITE)) {
        file.read(ByteBuffer.allocate(1), 0);
        commit("table");
        ByteBuffer all = ByteBuffer.allocate(content.length + 1);
        assertEquals(content.length, positional ? file.read(all, 0) : file.read(all));
        assertArrayEquals(content, Arrays.copyOf(all.array(), content.length));
      }
    }
  }

  @Test
  void writableChannelTransfersAfterConcurrentCommit() throws Exception {
    byte[] content = writeFragmented("handed-on");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (FileChannel file = FileChannel.open(one.getPath(DIR, "handed-on"), READ, WRITE)) {
      file.read(ByteBuffer.allocate(1), 0);
      commit("handed-on");
      file.transferTo(0, content.length, Channels.newChannel(out));
    }
    assertArrayEquals(content, out.toByteArray());
  }

  @Test
  void bulkAttributeReadToleratesConcurrentRemoval() throws Exception {
    Path file = Files.createFile(one.getPath(DIR, "marked"));
    Files.setAttribute(file, "user:lasting", bytes(1));
    for (int round = 0; round < ROUNDS; round++) {
      Files.setAttribute(file, "user:passing", bytes(1));
      runConcurrently(
          () -> assertInstanceOf(byte[].class, Files.readAttributes(file, "user:*").get("lasting")),
          () -> {
            alice.files().attributes().remove(file.toString(), "user.passing");
            return true;
          });
    }
  }

  @Test
  void writableChannelSeesEofAfterConcurrentTruncate() throws Exception {
    byte[] content = writeFragmented("cut");
    try (FileChannel file = FileChannel.open(one.getPath(DIR, "cut"), READ, WRITE)) {
      file.read(ByteBuffer.allocate(1), 0);
      alice.files().truncate(DIR + "cut", STEP);
      assertEquals(-1, file.read(ByteBuffer.allocate(1), content.length - 1));
    }
  }

  @Test
  void leasedRangeIsReadableAfterConcurrentCommit() throws Exception {
    byte[] content = writeFragmented("far");
    byte[] end = new byte[200 * STEP];
    int from = content.length - end.length;
    try (FileReader file = alice.files().openWithLease(DIR + "far", from, end.length)) {
      commit("far");
      assertEquals(end.length, file.read(from, end, 0, end.length));
    }
    assertArrayEquals(Arrays.copyOfRange(content, from, content.length), end);
  }

  @Test
  void truncateUsesCurrentSize() throws Exception {
    Path log = Files.createFile(other.getPath(DIR, "log"));
    try (FileChannel file = FileChannel.open(one.getPath(DIR, "log"), WRITE)) {
      Files.write(log, bytes(100), APPEND);
      file.truncate(50);
      assertEquals(50, Files.size(log));
      Files.write(log, bytes(10));
      file.truncate(30);
      assertArrayEquals(bytes(10), Files.readAllBytes(log));
    }
  }

  @Test
  void copyReplacesConcurrentlyCreatedTarget() throws Exception {
    Files.write(one.getPath(DIR, "original"), bytes(10));
    for (int round = 0; round < ROUNDS; round++) {
      String name = "copy-" + round;
      runConcurrently(() -> copy(one, name), () -> copy(other, name));
      assertArrayEquals(bytes(10), Files.readAllBytes(one.getPath(DIR, name)));
    }
  }

  private static Path copy(FileSystem files, String name) throws IOException {
    return Files.copy(files.getPath(DIR, "original"), files.getPath(DIR, name), REPLACE_EXISTING);
  }

  @Test
  void createDirectoriesToleratesConcurrentAncestorRemoval() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      String top = DIR + "top-" + round;
      alice.files().createDirectory(top, 0755);
      runConcurrently(
          () -> {
            alice.files().createDirectories(top + "/a/b/c", 0755);
            return true;
          },
          () -> {
            // Give the other thread time to look up the directory.
            for (int wait = 0; wait < 3; wait++) {
              alice.files().touch(top);
            }
            alice.files().deleteTree(top);
            return true;
          });
    }
  }

  private static void runConcurrently(Callable<Object> first, Callable<Object> second)
      throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Object> done : threads.invokeAll(List.of(first, second))) {
        done.get();
      }
    }
  }
}
