package io.skerry.storage.scrub;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.TestChunk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the scrubber finds corruption without client reads, including across restarts.
final class ScrubberTest {
  private static final int BLOCK = 4 * 1024;
  private static final int GROUP = 1;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long FAST = 1L << 30;
  private static final TestChunk CHUNK = TestChunk.random(1, 2 * BLOCK + 5, BLOCK);

  @TempDir private Path dir;
  private final AtomicLong nanos = new AtomicLong();
  private DataDirectory data;

  @BeforeEach
  void open() throws Exception {
    data =
        DataDirectory.open(
            dir.resolve("data"), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL);
  }

  @AfterEach
  void close() {
    data.close();
  }

  private static ChunkKey key(int pg, long counter) {
    return new ChunkKey(pg, ChunkId.of(77, GROUP, counter));
  }

  private final AtomicBoolean paused = new AtomicBoolean();

  private BooleanSupplier busy = () -> false;

  /// The scrubber and its in-memory state for one run of the node.
  private final class RunningNode implements AutoCloseable {
    final CorruptReplicas corrupt = new CorruptReplicas(nanos::get);
    final PriorityScrubQueue suspects = new PriorityScrubQueue(nanos::get);
    final Scrubber scrubber;

    RunningNode(Duration period, long bytesPerSecond) {
      scrubber =
          new Scrubber(
              data.store(),
              corrupt,
              suspects,
              new ScrubSchedule(period, bytesPerSecond),
              new Scrubber.NodeState(data.store(), busy, paused::get),
              dir.resolve("scrub"),
              Clock.systemUTC());
      scrubber.start();
    }

    void awaitPass() {
      await().atMost(TIMEOUT).until(() -> scrubber.lastCompletedMillis() > 0);
    }

    @Override
    public void close() {
      scrubber.close();
    }
  }

  /// Stores a chunk with valid block checksums but a wrong chunk checksum.
  private void storeCorrupt(ChunkKey key) {
    try (ChunkWrite write = data.store().write(key, BLOCK, 1)) {
      for (int block = 0; block < CHUNK.blocks().size(); block++) {
        ByteBuffer bytes = CHUNK.blocks().get(block).duplicate();
        write.append(new EncryptedBlock(block, TestChunk.checksum(bytes), bytes));
      }
      var _ = write.commit(CHUNK.length(), CHUNK.checksum() + 1).join();
    }
  }

  private long encryptedBytes() {
    return CHUNK.length() + (long) CHUNK.blocks().size() * BlockLayout.TAG_BYTES;
  }

  @Test
  void passReadsAllChunksAndFindsCorruptOnes() {
    for (int pg = 1; pg <= 3; pg++) {
      int last = pg;
      IntStream.rangeClosed(1, 200)
          .parallel() // lets the writes share syncs
          .filter(i -> i != 100)
          .forEach(i -> CHUNK.storeIn(data.store(), key(last, i)));
      storeCorrupt(key(pg, 100));
    }
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      assertEquals(
          List.of(key(1, 100), key(2, 100), key(3, 100)), node.corrupt.dueReports(GROUP, 1_000));
      assertEquals(List.of(), node.corrupt.dueReports(GROUP + 1, 1_000));
      assertEquals(3, node.scrubber.corruptFound().sum());
      assertTrue(node.scrubber.bytesRead().sum() >= 597 * encryptedBytes());
    }
  }

  @Test
  void passCompletesDespiteContinuousWrites() {
    IntStream.rangeClosed(1, 260).parallel().forEach(i -> CHUNK.storeIn(data.store(), key(1, i)));
    storeCorrupt(key(2, 1));
    AtomicLong last = new AtomicLong(260);
    busy =
        () -> { // called on every read
          CHUNK.storeIn(data.store(), key(1, last.incrementAndGet()));
          return false;
        };
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      await().atMost(Duration.ofMinutes(1)).until(() -> node.scrubber.lastCompletedMillis() > 0);
      assertEquals(List.of(key(2, 1)), node.corrupt.dueReports(GROUP, 10));
      assertEquals(
          262 * encryptedBytes(), node.scrubber.bytesRead().sum(), "a corrupt chunk is read twice");
    }
  }

  @Test
  void passResumesAfterRestart() {
    for (int i = 1; i <= 60; i++) {
      CHUNK.storeIn(data.store(), key(1, i));
    }
    try (RunningNode node = new RunningNode(Duration.ofDays(28), 200_000)) {
      await().atMost(TIMEOUT).until(() -> node.scrubber.bytesRead().sum() > 10 * encryptedBytes());
    }
    ScrubProgress saved = ScrubProgress.read(dir.resolve("scrub"));
    assertTrue(saved.inProgress() && saved.last().chunk().low() >= 9, saved.toString());
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      long remaining = 60 - saved.last().chunk().low();
      assertEquals(remaining * encryptedBytes(), node.scrubber.bytesRead().sum());
    }
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      node.suspects.add(key(1, 60));
      await().atMost(TIMEOUT).until(() -> node.scrubber.bytesRead().sum() > 0);
      assertEquals(encryptedBytes(), node.scrubber.bytesRead().sum(), "the next pass is not due");
    }
  }

  /// Otherwise corruption found just before a crash would go unreported until the next pass.
  @Test
  void unreportedCorruptionIsRediscoveredAfterRestart() {
    storeCorrupt(key(1, 1));
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      node.awaitPass();
    }
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      await().atMost(TIMEOUT).until(() -> node.corrupt.size() == 1);
      node.corrupt.markReported(node.corrupt.dueReports(GROUP, 10));
    }
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      assertTrue(node.scrubber.lastCompletedMillis() > 0);
    }
  }

  @Test
  void suspectChunksAreVerifiedImmediately() {
    try (RunningNode node = new RunningNode(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      CHUNK.storeIn(data.store(), key(1, 1));
      storeCorrupt(key(1, 2));
      for (int i = 0; i < 5; i++) {
        node.suspects.addClientReport(key(1, 1));
      }
      node.suspects.addClientReport(key(1, 2));
      node.suspects.addClientReport(key(1, 3));
      await().atMost(TIMEOUT).until(() -> node.corrupt.size() > 0);
      assertEquals(List.of(key(1, 2)), node.corrupt.dueReports(GROUP, 10));
      assertEquals(
          3 * encryptedBytes(),
          node.scrubber.bytesRead().sum(),
          "the intact chunk is read once, the corrupt one twice");
      data.store().delete(key(1, 2)).join();
      CHUNK.storeIn(data.store(), key(1, 4));
      nanos.addAndGet(Duration.ofHours(2).toNanos());
      node.suspects.add(key(1, 2));
      await().atMost(TIMEOUT).until(() -> node.corrupt.size() == 0);
    }
  }

  @Test
  void everyChunkIsReadAgainWithinThePeriod() {
    CHUNK.storeIn(data.store(), key(1, 1));
    try (RunningNode node = new RunningNode(Duration.ofSeconds(3), FAST)) {
      await().atMost(TIMEOUT).until(() -> node.scrubber.bytesRead().sum() >= 3 * encryptedBytes());
    }
  }

  @Test
  void pausedScrubberVerifiesOnlySuspectChunks() {
    CHUNK.storeIn(data.store(), key(1, 1));
    storeCorrupt(key(1, 2));
    paused.set(true);
    try (RunningNode node = new RunningNode(Duration.ofSeconds(3), FAST)) {
      node.suspects.add(key(1, 2));
      await().atMost(TIMEOUT).until(() -> node.corrupt.size() > 0);
      assertEquals(
          2 * encryptedBytes(),
          node.scrubber.bytesRead().sum(),
          "only the corrupt chunk is read, twice");
      assertEquals(0, node.scrubber.lastCompletedMillis());
    }
  }
}
