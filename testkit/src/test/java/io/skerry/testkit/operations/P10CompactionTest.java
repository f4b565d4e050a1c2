package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ContentLocation;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P10: workers compact files fragmented by random writes, and the space is reclaimed. Compaction
/// is invisible to concurrent readers and writers (P3).
@Tag("e2e")
@Tag("long")
class P10CompactionTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int LEASE_MILLIS = 15_000;
  private static final int PAGE = 4_096;
  private static final int PAGES = 2_000;
  private static final int WRITERS = 4;
  private static final int MAX_EXTENTS = PAGES * PAGE / (256 << 10) + 4;
  private static final String FILE = "/demo/database";
  private static final String CHUNKS = "skerry_storage_chunks ";

  @TempDir Path directory;

  /// Write count of each page. A page is filled with its index and this count.
  private final int[] writeCounts = new int[PAGES];

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Random[] randoms = {new Random(1), new Random(2), new Random(3), new Random(4)};

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Test
  void compactsFileUnderLoadDespiteWorkerCrash() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m")
            .withProcesses("w1")
            .withSetting("openFileLease", LEASE_MILLIS + "ms");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry alice = cluster.connect("alice");
        Skerry other = cluster.connect("alice")) {
      cluster.addWorker("w1");
      Contents.write(alice.files(), FILE, content());
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Integer> reader =
          CompletableFuture.supplyAsync(() -> readUntilDone(other.files(), done), threads);
      try {
        write(alice.files(), 250);
        assertTrue(extents(alice.files()) > 500);
        while (StatusPages.metric(cluster, "w1", "skerry_worker_ranges_compacted_total") < 1) {
          write(alice.files(), 5);
        }
        cluster.kill("w1");
        cluster.addWorker("w2");
        write(alice.files(), 50);
      } finally {
        done.set(true);
      }
      assertTrue(reader.get() > 0);
      FileStatus before = alice.files().stat(FILE);
      try (FileReader openReader = other.files().open(FILE)) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertCompacted(alice.files()));
        assertEquals(before, alice.files().stat(FILE));
        assertArrayEquals(content(), Contents.read(alice.files(), FILE));
        await()
            .atMost(TIMEOUT)
            .until(() -> {
              double chunks = StatusPages.metric(cluster, "s1", CHUNKS);
              return chunks > 0 && chunks <= MAX_EXTENTS; // 0 means no response
            });

        // The reader's cached extents point to deleted chunks, and its version is now overwritten.
        // It must still be able to read.
        Contents.overwrite(alice.files(), FILE, new byte[10]);
        assertArrayEquals(content(), read(openReader));
      }
    }
  }

  private byte[] content() {
    ByteBuffer all = ByteBuffer.allocate(PAGES * PAGE);
    for (int page = 0; page < PAGES; page++) {
      all.put(page(page));
    }
    return all.array();
  }

  private byte[] page(int number) {
    ByteBuffer page = ByteBuffer.allocate(PAGE);
    while (page.hasRemaining()) {
      page.putInt(number).putInt(writeCounts[number]);
    }
    return page.array();
  }

  /// Runs four writers on disjoint sets of pages. Each writes at random and syncs every fifth page.
  private void write(FileSystem files, int pages) {
    CompletableFuture.allOf(
            IntStream.range(0, WRITERS)
                .mapToObj(writer ->
                    CompletableFuture.runAsync(() -> write(files, writer, pages), threads))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private void write(FileSystem files, int writer, int pages) {
    Random random = randoms[writer];
    try (FileEditor database = files.edit(FILE, CreateOptions.defaults().updating())) {
      for (int i = 1; i <= pages; i++) {
        int page = random.nextInt(PAGES / WRITERS) * WRITERS + writer;
        writeCounts[page]++;
        database.write((long) page * PAGE, page(page), 0, PAGE);
        if (i % 5 == 0) {
          database.sync();
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// Reads the file repeatedly and verifies that no page is torn or reverts to an older version.
  ///
  /// @return the number of complete reads
  private static int readUntilDone(FileSystem files, AtomicBoolean done) {
    int[] seen = new int[PAGES];
    int passes = 0;
    while (!done.get()) {
      try (FileReader reader = files.open(FILE)) {
        ByteBuffer all = ByteBuffer.wrap(read(reader));
        for (int page = 0; page < PAGES; page++) {
          int version = all.getInt(page * PAGE + Integer.BYTES);
          assertTrue(version >= seen[page], "page " + page + " reverted to an older version");
          seen[page] = version;
          for (int offset = page * PAGE; offset < (page + 1) * PAGE; offset += Long.BYTES) {
            assertEquals(
                (long) page << Integer.SIZE | version, all.getLong(offset), "page " + page);
          }
        }
        passes++;
      } catch (SkerryException e) {
        // The file had so many extents that it changed before the reader had loaded all of them.
        assertEquals(ErrorCode.VERSION_CONFLICT, e.errorCode(), e::getMessage);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
    return passes;
  }

  private static byte[] read(FileReader reader) throws IOException {
    byte[] all = new byte[PAGES * PAGE];
    for (int offset = 0; offset < all.length; ) {
      offset += reader.read(offset, all, offset, all.length - offset);
    }
    return all;
  }

  /// Verifies that the extents are large enough to need no further compaction.
  private static void assertCompacted(FileSystem files) throws IOException {
    int extents = extents(files);
    assertTrue(extents <= MAX_EXTENTS, extents + " extents");
  }

  private static int extents(FileSystem files) throws IOException {
    try (FileReader reader = files.open(FILE)) {
      return (int)
          reader.locations(0, reader.size()).stream().filter(P10CompactionTest::isData).count();
    }
  }

  private static boolean isData(ContentLocation location) {
    return !location.hole();
  }
}
