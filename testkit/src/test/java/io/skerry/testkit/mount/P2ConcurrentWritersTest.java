package io.skerry.testkit.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P2 for a file shared through two mounts (ADR 0029). Covers interleavings that a test can
/// control; `testkit/checks/concurrent-writers` covers races.
class P2ConcurrentWritersTest extends MountFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static void write(FileChannel channel, String text) throws IOException {
    channel.write(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  @Test
  void remoteAppendsAreVisibleDespiteBufferedAppends() throws Exception {
    Path one = Files.writeString(dir("one").resolve("log"), "a");
    try (FileChannel appender = FileChannel.open(one, APPEND)) {
      write(appender, "c");
      Files.writeString(dir("other").resolve("log"), "bb", APPEND);
      assertEquals(4, Files.size(one));
      // Either order is valid: if another test starts a process, that process closes its inherited
      // descriptor, which triggers a commit.
      assertTrue(Set.of("abbc", "acbb").contains(Files.readString(one)));
    }
  }

  @Test
  void tailingReaderSeesAppendsAtFinalOffsets() throws Exception {
    Path one = Files.writeString(dir("one").resolve("log"), "a");
    try (FileChannel follower = FileChannel.open(one, READ);
        FileChannel appender = FileChannel.open(one, APPEND)) {
      assertEquals("a", new String(read(follower, 0, 10), UTF_8));
      write(appender, "b");
      assertEquals("b", new String(read(follower, 1, 10), UTF_8));
      Files.writeString(dir("other").resolve("log"), "c", APPEND);
      assertEquals(3, follower.size());
      assertEquals("c", new String(read(follower, 2, 10), UTF_8));
    }
    assertEquals("abc", new String(readCommitted("log"), UTF_8));
  }

  @Test
  void readDoesNotDiscardAppendsBlockedByQuota() throws Exception {
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.files().quotas().set(remote, 1_000, 0);
    }
    Files.write(dir("one").resolve("ballast"), bytes(1_000));
    String script =
        """
        with open('log', 'ab', buffering=0) as log:
          log.write(b'kept')
          print(call('read', os.open('log', os.O_RDONLY), ctypes.create_string_buffer(4), 4))
          os.truncate('ballast', 0)
        """;
    assertEquals("EIO", python(dir("one"), script));
    assertEquals("kept", new String(readCommitted("log"), UTF_8));
  }

  @Test
  void soleReaderSeesRemoteAppendImmediately() throws Exception {
    Path other = Files.writeString(dir("other").resolve("log"), "a");
    try (FileChannel follower = FileChannel.open(dir("one").resolve("log"), READ)) {
      assertEquals("a", new String(read(follower, 0, 10), UTF_8));
      Files.writeString(other, "b", APPEND);
      assertEquals(1, follower.read(ByteBuffer.allocate(10), 1));
    }
  }

  @Test
  void openWithLocalWriterKeepsPageCache() {
    // Retry, because other tests also increment this mount's READ counter.
    await().atMost(TIMEOUT).untilAsserted(this::readWithOpenWriter);
  }

  private void readWithOpenWriter() throws IOException {
    Path dir = dir("one");
    byte[] content = bytes(8_192);
    Path file = Files.write(dir.resolve("table"), content);
    try (FileChannel writer = FileChannel.open(file, READ, WRITE)) {
      assertArrayEquals(content, read(writer, 0, content.length));
      write(writer, "x");
      content[0] = 'x';
      long reads = MountRequests.count(dir, "READ");
      assertArrayEquals(content, Files.readAllBytes(file));
      assertEquals(reads, MountRequests.count(dir, "READ"));
    }
  }

  /// Extents beyond the first page need a second request, which can race with a commit.
  @Test
  void readsFragmentedFileDuringRemoteCommits() throws Exception {
    String script =
        """
        from concurrent.futures import ThreadPoolExecutor
        table = os.open('table', os.O_CREAT | os.O_RDWR | os.O_DIRECT)
        for page in range(300): os.pwrite(table, b'x' * 4096, 8192 * page)
        os.fsync(table)
        far = os.open('%s/table', os.O_RDONLY | os.O_DIRECT)
        def use(page):
          if page & 1: return os.pread(far, 1, 8192 * page)
          os.pwrite(table, b'x', 8192 * page)
          os.fsync(table)
          return b'x'
        with ThreadPoolExecutor(8) as pool: print(set(pool.map(use, range(180, 300))))
        """
            .formatted(dir("other"));
    assertEquals("{b'x'}", python(dir("one"), script));
  }

  /// `O_PATH` separates the lookup from the open, so the file can be replaced in between.
  @Test
  void retryAfterEstaleSurvivesSecondReplacement() throws Exception {
    String script =
        """
        def replace(text):
          with open('%1$s/next', 'w') as file: file.write(text)
          os.rename('%1$s/next', '%1$s/latest')
        def used_after(text):
          found = os.open('latest', os.O_PATH)
          replace(text)
          try: return open(f'/proc/self/fd/{found}').read()
          except OSError as e: return errno.errorcode[e.errno]
        replace('first')
        print(used_after('second'), used_after('third'))
        """
            .formatted(dir("other"));
    // The inode is retained only briefly, so a busy machine may need several attempts.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertEquals("ESTALE second", python(dir("one"), script)));
  }
}
