package io.skerry.storage.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksChunkStoreTest {
  private static final int BLOCK = 64 * 1024;
  private static final ChunkKey SMALL = key(1);
  private static final ChunkKey BULK = key(2);
  private static final TestChunk SMALL_CHUNK = TestChunk.random(1, 3 * BLOCK + 5, BLOCK);
  private static final TestChunk BULK_CHUNK = TestChunk.random(2, 40 * BLOCK + 5, BLOCK);

  @TempDir private Path dir;
  private DataDirectory data;

  private static ChunkKey key(long counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  private DataDirectory open(Path directory) throws Exception {
    return DataDirectory.open(directory, "c1", "s1", Clock.systemUTC(), StoreResources.SMALL);
  }

  @BeforeEach
  void open() throws Exception {
    data = open(dir.resolve("data"));
  }

  @AfterEach
  void close() {
    data.close();
  }

  private RocksChunkStore store() {
    return data.store();
  }

  private void assertStored(RocksChunkStore store, ChunkKey key, TestChunk chunk) {
    ChunkRecord record = store.find(key).orElseThrow();
    assertEquals(chunk.length(), record.length());
    assertEquals(chunk.checksum(), record.checksum());
    var run = store.read(record, 0, chunk.blocks().size());
    assertEquals(chunk.run(0, chunk.blocks().size()), run);
  }

  @Test
  void smallAndCompressedChunksAreReadBack() {
    SMALL_CHUNK.storeIn(store(), SMALL);
    assertStored(store(), SMALL, SMALL_CHUNK);
    TestChunk compressed = TestChunk.compressed(7, 40 * BLOCK + 5, BLOCK);
    assertEquals(compressed.run(6, 3), store().read(compressed.storeIn(store(), key(6)), 6, 3));
    assertStored(store(), key(6), compressed);
  }

  @Test
  void rangesAreRead() {
    ChunkRecord record = BULK_CHUNK.storeIn(store(), BULK);
    assertEquals(BULK_CHUNK.run(7, 5), store().read(record, 7, 5));
    assertEquals(BULK_CHUNK.run(40, 1), store().read(record, 40, 1));
    assertEquals(
        ErrorCode.INVALID_ARGUMENT,
        assertThrows(ChunkRefusedException.class, () -> store().read(record, 40, 2)).code());
  }

  /// P1: acknowledged data is already in the files, not buffered in the process.
  @Test
  void acknowledgedChunksSurviveWithoutCleanStop() throws Exception {
    SMALL_CHUNK.storeIn(store(), SMALL);
    BULK_CHUNK.storeIn(store(), BULK);
    Path copy = dir.resolve("copy");
    copyTree(dir.resolve("data"), copy);
    try (DataDirectory reopened = open(copy)) {
      assertStored(reopened.store(), SMALL, SMALL_CHUNK);
      assertStored(reopened.store(), BULK, BULK_CHUNK);
    }
  }

  @Test
  void chunksSurviveCleanRestart() throws Exception {
    SMALL_CHUNK.storeIn(store(), SMALL);
    BULK_CHUNK.storeIn(store(), BULK);
    data.close();
    data = open(dir.resolve("data"));
    assertStored(store(), SMALL, SMALL_CHUNK);
    assertStored(store(), BULK, BULK_CHUNK);
  }

  @Test
  void manySmallChunksShareSyncedWrites() {
    List<CompletableFuture<ChunkRecord>> pending = new ArrayList<>();
    TestChunk chunk = TestChunk.random(3, 4096, 4096);
    for (int i = 0; i < 200; i++) {
      ChunkWrite write = store().write(key(100 + i), 4096, 1);
      ByteBuffer bytes = chunk.blocks().getFirst();
      write.append(new EncryptedBlock(0, TestChunk.checksum(bytes), bytes));
      pending.add(write.commit(4096, chunk.checksum()));
    }
    pending.forEach(CompletableFuture::join);
    for (int i = 0; i < 200; i++) {
      assertStored(store(), key(100 + i), chunk);
    }
  }

  @Test
  void deletesAreIdempotentAndDurable() throws Exception {
    SMALL_CHUNK.storeIn(store(), SMALL);
    BULK_CHUNK.storeIn(store(), BULK);
    for (ChunkKey key : List.of(SMALL, BULK)) {
      store().delete(key).join();
      store().delete(key).join();
      assertTrue(store().find(key).isEmpty());
      assertEquals(
          ErrorCode.CHUNK_CONFLICT,
          assertThrows(ChunkRefusedException.class, () -> store().write(key, BLOCK, 1)).code());
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> store().bytes() == 0);
    data.close();
    data = open(dir.resolve("data"));
    assertTrue(store().find(SMALL).isEmpty());
    assertTrue(store().find(BULK).isEmpty());
  }

  @Test
  void deletingOneChunkLeavesItsNeighbours() {
    TestChunk other = TestChunk.random(4, 30 * BLOCK, BLOCK);
    BULK_CHUNK.storeIn(store(), key(10));
    other.storeIn(store(), key(11));
    BULK_CHUNK.storeIn(store(), key(12));
    store().delete(key(11)).join();
    assertStored(store(), key(10), BULK_CHUNK);
    assertStored(store(), key(12), BULK_CHUNK);
  }

  /// Many chunks that the leader deletes were allocated but never written.
  @Test
  void deletingUnknownChunkWritesNothing() throws Exception {
    SMALL_CHUNK.storeIn(store(), SMALL);
    long before = sequenceNumber();
    for (int i = 0; i < 100; i++) {
      assertTrue(store().delete(key(1_000 + i)).isDone());
    }
    assertEquals(before, sequenceNumber());
    assertEquals(
        ErrorCode.CHUNK_CONFLICT,
        assertThrows(ChunkRefusedException.class, () -> store().write(key(1_000), BLOCK, 1))
            .code());
    store().delete(SMALL).join();
    assertTrue(sequenceNumber() > before);
  }

  @Test
  void deletesAreGroupCommitted() {
    TestChunk chunk = TestChunk.random(6, 20 * BLOCK, BLOCK);
    List<ChunkKey> keys = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      keys.add(key(2_000 + i));
      (i % 2 == 0 ? SMALL_CHUNK : chunk).storeIn(store(), keys.get(i));
    }
    CompletableFuture<Void> reached = new CompletableFuture<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletableFuture<Void> blocker =
        store()
            .commits()
            .submit(_ -> {
              reached.complete(null);
              gate.join();
            });
    reached.join();
    List<CompletableFuture<Void>> deletions = new ArrayList<>();
    try {
      assertTimeoutPreemptively(
          Duration.ofMinutes(2),
          () -> keys.forEach(key -> deletions.add(store().delete(key))),
          "a delete blocked on another delete's write");
      assertEquals(20, store().queuedCommits());
      assertTrue(store().database().stalledNanos() > 0);
    } finally {
      gate.complete(null);
    }
    blocker.join();
    deletions.forEach(CompletableFuture::join);
    await().atMost(Duration.ofMinutes(1)).until(() -> store().database().stalledNanos() == 0);
    for (ChunkKey key : keys) {
      assertTrue(store().find(key).isEmpty());
    }
  }

  /// Returns RocksDB's latest sequence number.
  private long sequenceNumber() {
    return store().database().use(handles -> handles.db().getLatestSequenceNumber());
  }

  @Test
  void openWriteExcludesOtherWritesAndDeletes() {
    try (ChunkWrite _ = store().write(SMALL, BLOCK, 1)) {
      ChunkRefusedException error =
          assertThrows(ChunkRefusedException.class, () -> store().write(SMALL, BLOCK, 1));
      assertEquals(ErrorCode.CHUNK_CONFLICT, error.code());
      assertEquals(
          ErrorCode.BUSY,
          assertThrows(ChunkRefusedException.class, () -> store().delete(SMALL)).code());
    }
    SMALL_CHUNK.storeIn(store(), SMALL);
  }

  @Test
  void abandonedWriteIsCleanedUp() throws Exception {
    try (ChunkWrite write = store().write(BULK, BLOCK, 1)) {
      for (int block = 0; block < 20; block++) {
        ByteBuffer bytes = BULK_CHUNK.blocks().get(block);
        write.append(new EncryptedBlock(block, TestChunk.checksum(bytes), bytes.duplicate()));
      }
      assertEquals(1, temporaryFiles());
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> temporaryFiles() == 0);
    assertTrue(store().find(BULK).isEmpty());
  }

  @Test
  void temporaryFilesAreRemovedAtStartup() throws Exception {
    data.close();
    Files.writeString(dir.resolve("data/open/1.tmp"), "half a file");
    data = open(dir.resolve("data"));
    assertEquals(0, temporaryFiles());
  }

  @Test
  void detectsBitFlipInBulkFile() throws Exception {
    ChunkRecord record = BULK_CHUNK.storeIn(store(), BULK);
    data.close();
    flip(file(".sst"), 0.5);
    data = open(dir.resolve("data"));
    ChunkRefusedException error =
        assertThrows(ChunkRefusedException.class, () -> store().read(record, 0, 41));
    assertEquals(ErrorCode.CHECKSUM_MISMATCH, error.code());
  }

  @Test
  void corruptManifestFailsStartup() throws Exception {
    data.close();
    try (Stream<Path> files = Files.list(dir.resolve("data/chunks"))) {
      flip(files.filter(f -> f.toString().contains("MANIFEST")).max(bySize()).orElseThrow(), 0.25);
    }
    Path directory = dir.resolve("data");
    String reason = assertThrows(StartRefusedException.class, () -> open(directory)).toString();
    assertTrue(reason.contains("no data was modified"), reason);
  }

  @Test
  void dataOfAnotherClusterOrNodeIsRefused() {
    data.close();
    Path directory = dir.resolve("data");
    for (String[] other : new String[][] {{"c2", "s1"}, {"c1", "s2"}}) {
      StartRefusedException error =
          assertThrows(
              StartRefusedException.class,
              () ->
                  DataDirectory.open(
                      directory, other[0], other[1], Clock.systemUTC(), StoreResources.SMALL));
      assertTrue(String.valueOf(error.getMessage()).contains("belongs to node s1 of cluster c1"));
    }
  }

  @Test
  void missingDatabaseIsNotRecreated() throws Exception {
    data.close();
    Path database = dir.resolve("data/chunks");
    Files.move(database, dir.resolve("elsewhere"));
    assertThrows(StartRefusedException.class, () -> open(dir.resolve("data")));
    assertFalse(Files.exists(database), "no database may be created");
  }

  @Test
  void highestIncarnationIsPersisted() throws Exception {
    data.raise(42);
    data.raise(41);
    data.close();
    data = open(dir.resolve("data"));
    assertEquals(42, data.newest());
  }

  private static Comparator<Path> bySize() {
    return Comparator.comparingLong(file -> file.toFile().length());
  }

  private Path file(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("data/chunks"))) {
      return files.filter(f -> f.toString().endsWith(suffix)).max(bySize()).orElseThrow();
    }
  }

  private static void flip(Path file, double fraction) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long position = (long) (bytes.length() * fraction);
      bytes.seek(position);
      int value = bytes.read();
      bytes.seek(position);
      bytes.write(value ^ 0x40);
    }
  }

  private long temporaryFiles() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("data/open"))) {
      return files.count();
    }
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }
}
