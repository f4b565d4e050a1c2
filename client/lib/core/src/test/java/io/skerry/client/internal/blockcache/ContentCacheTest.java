package io.skerry.client.internal.blockcache;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ContentCache;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.stats.ContentCacheStatistics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the on-disk block cache.
@Timeout(120)
final class ContentCacheTest {
  private static final String PATH = "/demo/file";
  private static final int LENGTH = 3_000_001;

  @TempDir private Path directory;
  private FakeCluster cluster;
  private final byte[] content = new byte[LENGTH];

  @SuppressWarnings("NullAway.Init")
  ContentCacheTest() {}

  @BeforeEach
  void start() throws Exception {
    new Random(1).nextBytes(content);
    cluster = new FakeCluster();
    write();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void write() throws SkerryException {
    CreateOptions options = CreateOptions.defaults().overwriting();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(content);
    }
  }

  private Skerry connect() {
    ContentCache cache = new ContentCache(directory.resolve("kept"), 64 << 20);
    return Skerry.connect(cluster.config().withContentCache(cache));
  }

  private void assertReads(Skerry skerry) throws Exception {
    try (FileReader reader = skerry.files().open(PATH)) {
      assertArrayEquals(content, reader.stream().readAllBytes());
      byte[] range = new byte[70_000];
      assertEquals(range.length, reader.read(1_234_567, range, 0, range.length));
      assertArrayEquals(Arrays.copyOfRange(content, 1_234_567, 1_304_567), range);
    }
  }

  private List<Path> cacheFiles() throws IOException {
    try (var files = Files.list(directory.resolve("kept"))) {
      return files.toList();
    }
  }

  /// Rereads the file until it is fully cached, since cache writes are asynchronous.
  private void warmCache() throws Exception {
    try (Skerry first = connect()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            long missed = first.contentCache().missedBytes();
            assertReads(first);
            return first.contentCache().missedBytes() == missed;
          });
      assertTrue(first.contentCache().problem().isEmpty());
    }
  }

  private void setNodeBehavior(Behavior behavior) {
    cluster.storages().forEach(storage -> storage.setBehavior(behavior));
  }

  @Test
  void cacheIsSharedBetweenClients() throws Exception {
    warmCache();
    setNodeBehavior(Behavior.FAILING);
    try (Skerry second = connect()) {
      assertReads(second);
      ContentCacheStatistics counts = second.contentCache();
      assertEquals(0, counts.missedBytes());
      assertTrue(counts.hitBytes() > LENGTH, counts::toString);
    }
  }

  @Test
  void replacedFileIsRefetched() throws Exception {
    warmCache();
    new Random(2).nextBytes(content);
    write();
    try (Skerry second = connect()) {
      assertReads(second);
    }
  }

  @Test
  void cacheContainsNoPlaintext() throws Exception {
    Arrays.fill(content, (byte) 'x');
    write();
    warmCache();
    String plain = "x".repeat(6);
    for (Path file : cacheFiles()) {
      assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains(plain));
    }
  }

  @Test
  void corruptOrTruncatedEntriesAreRefetched() throws Exception {
    warmCache();
    for (Path file : cacheFiles()) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
    try (Skerry second = connect()) {
      assertReads(second);
    }
    warmCache();
    for (Path file : cacheFiles()) {
      Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 5_000));
    }
    try (Skerry third = connect()) {
      assertReads(third);
    }
  }

  @Test
  void invalidDirectoryIsRejectedButLaterRemovalIsTolerated() throws Exception {
    Path file = Files.createFile(directory.resolve("no-directory"));
    var invalid =
        cluster.config().withContentCache(new ContentCache(file.resolve("kept"), 64 << 20));
    assertThrows(IllegalArgumentException.class, () -> Skerry.connect(invalid));
    try (Skerry first = connect()) {
      Files.delete(directory.resolve("kept"));
      assertReads(first);
      await().atMost(Duration.ofMinutes(1)).until(() -> first.contentCache().problem().isPresent());
      assertReads(first);
    }
  }
}
