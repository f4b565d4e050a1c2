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
import io.skerry.storage.testing.SealedChunk;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What rots is found without anybody reading it, whatever happens to the node meanwhile.
final class ScrubberTest {
  private static final int BLOCK = 4 * 1024;
  private static final int GROUP = 1;
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final long FAST = 1L << 30;
  private static final SealedChunk CHUNK = SealedChunk.random(1, 2 * BLOCK + 5, BLOCK);

  @TempDir private Path dir;
  private final AtomicLong nanos = new AtomicLong();
  private DataDirectory data;

  @BeforeEach
  void open() throws Exception {
    data = DataDirectory.open(dir.resolve("data"), "c1", "s1", Clock.systemUTC());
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

  /// One process of the node.
  private final class Running implements AutoCloseable {
    final CorruptReplicas damaged = new CorruptReplicas(nanos::get);
    final PriorityScrubQueue doubts = new PriorityScrubQueue(nanos::get);
    final Scrubber scrub;

    Running(Duration period, long bytesPerSecond) {
      scrub =
          new Scrubber(
              data.store(),
              damaged,
              doubts,
              new ScrubSchedule(period, bytesPerSecond),
              new Scrubber.NodeState(data.store(), busy, paused::get),
              dir.resolve("scrub"),
              Clock.systemUTC());
      scrub.start();
    }

    void awaitPass() {
      await().atMost(SOON).until(() -> scrub.lastCompletedMillis() > 0);
    }

    @Override
    public void close() {
      scrub.close();
    }
  }

  /// Another chunk than its row says: its blocks are good one by one, but not together.
  private void storeRotten(ChunkKey key) {
    try (ChunkWrite write = data.store().write(key, BLOCK, 1)) {
      for (int block = 0; block < CHUNK.blocks().size(); block++) {
        ByteBuffer bytes = CHUNK.blocks().get(block).duplicate();
        write.append(new EncryptedBlock(block, SealedChunk.checksum(bytes), bytes));
      }
      var _ = write.commit(CHUNK.length(), CHUNK.checksum() + 1).join();
    }
  }

  private long encryptedBytes() {
    return CHUNK.length() + (long) CHUNK.blocks().size() * BlockLayout.TAG_BYTES;
  }

  @Test
  void everyChunkIsReadAndTheDamagedAreKnown() {
    for (int pg = 1; pg <= 3; pg++) {
      int last = pg;
      IntStream.rangeClosed(1, 200)
          .parallel() // they share synced writes
          .filter(i -> i != 100)
          .forEach(i -> CHUNK.storeIn(data.store(), key(last, i)));
      storeRotten(key(pg, 100));
    }
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      assertEquals(
          List.of(key(1, 100), key(2, 100), key(3, 100)), node.damaged.dueReports(GROUP, 1_000));
      assertEquals(List.of(), node.damaged.dueReports(GROUP + 1, 1_000));
      assertEquals(3, node.scrub.corruptFound().sum());
      assertTrue(node.scrub.bytesRead().sum() >= 597 * encryptedBytes());
    }
  }

  @Test
  void aPassEndsThoughChunksComeAsFastAsTheyAreRead() {
    IntStream.rangeClosed(1, 260).parallel().forEach(i -> CHUNK.storeIn(data.store(), key(1, i)));
    storeRotten(key(2, 1));
    AtomicLong last = new AtomicLong(260);
    busy =
        () -> { // asked with each read
          CHUNK.storeIn(data.store(), key(1, last.incrementAndGet()));
          return false;
        };
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      await().atMost(Duration.ofMinutes(1)).until(() -> node.scrub.lastCompletedMillis() > 0);
      assertEquals(List.of(key(2, 1)), node.damaged.dueReports(GROUP, 10));
      assertEquals(262 * encryptedBytes(), node.scrub.bytesRead().sum(), "damage is read twice");
    }
  }

  @Test
  void aNodeThatStartsAgainGoesOnWhereItWas() {
    for (int i = 1; i <= 60; i++) {
      CHUNK.storeIn(data.store(), key(1, i));
    }
    try (Running node = new Running(Duration.ofDays(28), 200_000)) {
      await().atMost(SOON).until(() -> node.scrub.bytesRead().sum() > 10 * encryptedBytes());
    }
    ScrubProgress kept = ScrubProgress.read(dir.resolve("scrub"));
    assertTrue(kept.inProgress() && kept.last().chunk().low() >= 9, kept.toString());
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      long left = 60 - kept.last().chunk().low();
      assertEquals(left * encryptedBytes(), node.scrub.bytesRead().sum());
    }
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.doubts.add(key(1, 60));
      await().atMost(SOON).until(() -> node.scrub.bytesRead().sum() > 0);
      assertEquals(encryptedBytes(), node.scrub.bytesRead().sum(), "the next pass is not due");
    }
  }

  /// Otherwise a node that dies before it has told anybody would find it only in the next pass.
  @Test
  void whatNobodyWasToldOfIsFoundAgain() {
    storeRotten(key(1, 1));
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.awaitPass();
    }
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      await().atMost(SOON).until(() -> node.damaged.size() == 1);
      node.damaged.markReported(node.damaged.dueReports(GROUP, 10));
    }
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      assertTrue(node.scrub.lastCompletedMillis() > 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyDamageOnItsOwnDiskKeepsItFromFreeingRoom(boolean own) {
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      if (own) {
        storeRotten(key(1, 1));
      }
      node.damaged.add(key(1, 1));
      node.damaged.markReported(List.of(key(1, 1)));
    }
    assertEquals(!own, ScrubProgress.read(dir.resolve("scrub")).clean());
  }

  @Test
  void whatSomebodyDoubtsIsReadAtOnceAndJudgedByTheNodeAlone() {
    try (Running node = new Running(Duration.ofDays(28), FAST)) {
      node.awaitPass();
      CHUNK.storeIn(data.store(), key(1, 1));
      storeRotten(key(1, 2));
      for (int i = 0; i < 5; i++) {
        node.doubts.addClientReport(key(1, 1));
      }
      node.doubts.addClientReport(key(1, 2));
      node.doubts.addClientReport(key(1, 3));
      await().atMost(SOON).until(() -> node.damaged.size() > 0);
      assertEquals(List.of(key(1, 2)), node.damaged.dueReports(GROUP, 10));
      assertEquals(
          3 * encryptedBytes(), node.scrub.bytesRead().sum(), "once, and the bad one twice");
      data.store().delete(key(1, 2)).join();
      CHUNK.storeIn(data.store(), key(1, 4));
      nanos.addAndGet(Duration.ofHours(2).toNanos());
      node.doubts.add(key(1, 2));
      await().atMost(SOON).until(() -> node.damaged.size() == 0);
    }
  }

  @Test
  void everyChunkIsReadAgainWithinThePeriod() {
    CHUNK.storeIn(data.store(), key(1, 1));
    try (Running node = new Running(Duration.ofSeconds(3), FAST)) {
      await().atMost(SOON).until(() -> node.scrub.bytesRead().sum() >= 3 * encryptedBytes());
    }
  }

  @Test
  void whilePausedItReadsOnlyWhatSomebodyDoubts() {
    CHUNK.storeIn(data.store(), key(1, 1));
    storeRotten(key(1, 2));
    paused.set(true);
    try (Running node = new Running(Duration.ofSeconds(3), FAST)) {
      node.doubts.add(key(1, 2));
      await().atMost(SOON).until(() -> node.damaged.size() > 0);
      assertEquals(2 * encryptedBytes(), node.scrub.bytesRead().sum(), "the bad one, twice");
      assertEquals(0, node.scrub.lastCompletedMillis());
    }
  }
}
