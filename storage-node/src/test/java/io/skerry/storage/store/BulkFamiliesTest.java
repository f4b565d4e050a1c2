package io.skerry.storage.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;

/// Tests bulk column families with a limit of two files per family.
final class BulkFamiliesTest {
  private static final int BLOCK = 64 * 1024;
  private static final int BLOCKS = 5;
  private static final int LENGTH = BLOCKS * BLOCK;

  @TempDir private Path dir;
  private DataDirectory data;

  @BeforeEach
  void open() throws Exception {
    data = DataDirectory.open(dir, "c1", "s1", Clock.systemUTC());
    data.store().database().setMaxFilesPerFamily(2);
  }

  @AfterEach
  void close() {
    data.close();
  }

  @Test
  void familiesFillInOrderAcrossRestart() throws Exception {
    assertEquals(List.of(0, 0, 1, 1, 2), store(1, 2, 3, 4, 5));
    close();
    open();
    assertEquals(List.of(2, 3), store(6, 7));
    assertStored(1, 2, 3, 4, 5, 6, 7);
    assertEquals(7, data.store().bytes() / LENGTH);
  }

  @Test
  void freedSlotsAreReusedBeforeAddingFamily() {
    store(1, 2, 3, 4, 5, 6);
    delete(1, 3, 4);
    await().until(() -> largeFiles().size() == 3);
    assertEquals(3, data.store().bytes() / LENGTH);
    assertEquals(List.of(1, 1, 0, 3), store(7, 8, 9, 10));
    assertStored(2, 5, 6, 7, 8, 9, 10);
  }

  @Test
  void familiesAreAddedSafelyDuringConcurrentDeletes() throws Exception {
    List<Callable<Object>> writers = new ArrayList<>();
    for (int counter : IntStream.rangeClosed(1, 40).toArray()) {
      writers.add(
          Executors.callable(
              () -> {
                store(counter, 100 + counter);
                delete(100 + counter);
              }));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (Future<Object> writer : threads.invokeAll(writers)) {
        writer.get();
      }
    }
    assertStored(IntStream.rangeClosed(1, 40).toArray());
    await().until(() -> largeFiles().size() == 40);
  }

  /// Simulates two crashes between ingesting a file and writing its row. One of the chunks is then
  /// written again.
  @Test
  void orphanFilesAreIgnoredAndDeletedWithTheirChunks() throws Exception {
    store(1, 2);
    assertEquals(List.of(1, 1), List.of(ingestOrphanFile(3), ingestOrphanFile(4)));
    assertEquals(List.of(2), store(3));
    close();
    open();
    assertStored(3);
    delete(3, 4);
    await().until(() -> largeFiles().size() == 2);
  }

  @Test
  void compactionKeepsOneFilePerChunk() {
    store(1, 2, 3, 4);
    compact(4);

    delete(3);

    assertEquals(3, data.store().bytes() / LENGTH);
    assertStored(1, 2, 4);
  }

  @Test
  void deleteRemovesBlocksFromSharedFile() {
    store(1);
    ingestOrphanFile(3, 4);

    delete(3);
    compact(1);

    assertEquals(2, data.store().bytes() / LENGTH);
  }

  /// RocksDB rewrites a file with a nonzero sequence number, and stops accepting writes if it finds
  /// corruption while doing so.
  @Test
  void fileIngestedDuringSnapshotHasNoSequenceNumber() {
    long sequence =
        data.store()
            .withInventory(
                _ -> {
                  store(1);
                  return data.store()
                      .database()
                      .use(it -> it.db().getLiveFilesMetaData().getFirst().largestSeqno());
                });
    assertEquals(0, sequence);
  }

  /// Simulates the disk filling up between the writes of the MANIFEST and the OPTIONS file.
  @Test
  void partiallyCreatedFamilyDoesNotBlockNewFamilies() throws Exception {
    store(1, 2);
    var partial = new ColumnFamilyDescriptor("bulk-1".getBytes(StandardCharsets.UTF_8));
    data.store().database().use(it -> it.db().createColumnFamily(partial)).close();
    assertThrows(ChunkRefusedException.class, () -> store(3));
    assertEquals(List.of(2, 2), store(3, 4));
    close();
    open();
    assertEquals(List.of(1), store(5));
  }

  @Test
  void failedIngestMarksNeighborInSameFamilyAsSuspect() throws Exception {
    store(2, 3, 4);
    close();
    Path newest = largeFiles().getLast();
    byte[] bytes = Files.readAllBytes(newest);
    bytes[100] ^= 1;
    Files.write(newest, bytes);
    open();
    List<ChunkKey> suspect = new ArrayList<>();
    data.store().setSuspectListener(suspect::add);
    assertThrows(ChunkRefusedException.class, () -> store(1));
    assertEquals(List.of(key(4)), suspect);
  }

  @Test
  void unknownFamilyFailsOnlyThatChunk() {
    var error =
        assertThrows(ChunkRefusedException.class, () -> data.store().read(recordInFamily(7), 0, 1));
    assertEquals(ErrorCode.CHECKSUM_MISMATCH, error.code());
    assertTrue(data.store().failure().isEmpty());
  }

  @Test
  void rowFormatIsPinned() {
    String row = "0103" + "00050000" + "00000002" + "00010000" + "00000003" + "0000000000000004";
    assertEquals(
        row + "00000000", HexFormat.of().formatHex(ChunkRowCodec.encode(recordInFamily(0))));
    assertEquals(
        row + "00000007", HexFormat.of().formatHex(ChunkRowCodec.encode(recordInFamily(7))));
  }

  private static ChunkRecord recordInFamily(int family) {
    return new ChunkRecord(key(1), LENGTH, 2, BLOCK, 3, OptionalInt.of(family), 4);
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  private static TestChunk content(int counter) {
    return TestChunk.random(counter, LENGTH, BLOCK);
  }

  /// Stores chunks and returns their column family numbers.
  private List<Integer> store(int... counters) {
    return IntStream.of(counters)
        .mapToObj(i -> content(i).storeIn(data.store(), key(i)).family().orElseThrow())
        .toList();
  }

  private int ingestOrphanFile(int... counters) {
    RocksChunkStore store = data.store();
    try (BulkFile file = BulkFile.create(store.database(), store.temporaryFile(key(counters[0])))) {
      for (int counter : counters) {
        file.put(key(counter), new EncryptedBlock(0, 0, ByteBuffer.allocate(LENGTH)));
      }
      return file.ingest();
    }
  }

  private void delete(int... counters) {
    List<CompletableFuture<Void>> all =
        IntStream.of(counters).mapToObj(i -> data.store().delete(key(i))).toList();
    all.forEach(CompletableFuture::join);
  }

  /// Compacts the column family that contains the chunk.
  private void compact(int counter) {
    ChunkRecord chunk = data.store().find(key(counter)).orElseThrow();
    ChunkDatabase database = data.store().database();
    try (CompactRangeOptions all = new CompactRangeOptions()) {
      all.setBottommostLevelCompaction(BottommostLevelCompaction.kForce);
      var _ =
          database.use(
              handles -> {
                handles.db().compactRange(handles.bulk().of(chunk).handle(), null, null, all);
                return true;
              });
    }
  }

  private void assertStored(int... counters) {
    for (int counter : counters) {
      ChunkRecord chunk = data.store().find(key(counter)).orElseThrow();
      assertEquals(content(counter).run(0, BLOCKS), data.store().read(chunk, 0, BLOCKS));
    }
  }

  private List<Path> largeFiles() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("chunks"))) {
      return files
          .filter(file -> file.toString().endsWith(".sst") && file.toFile().length() > LENGTH)
          .sorted()
          .toList();
    }
  }
}
