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
import io.skerry.storage.testing.SealedChunk;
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

/// A store whose families are full with two files.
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
  void chunksFillOneFamilyAfterTheOtherAlsoAfterANewStart() throws Exception {
    assertEquals(List.of(0, 0, 1, 1, 2), store(1, 2, 3, 4, 5));
    close();
    open();
    assertEquals(List.of(2, 3), store(6, 7));
    assertHolds(1, 2, 3, 4, 5, 6, 7);
    assertEquals(7, data.store().bytes() / LENGTH);
  }

  @Test
  void roomThatDeletionsLeaveIsUsedBeforeAFamilyIsAdded() {
    store(1, 2, 3, 4, 5, 6);
    delete(1, 3, 4);
    await().until(() -> largeFiles().size() == 3);
    assertEquals(3, data.store().bytes() / LENGTH);
    assertEquals(List.of(1, 1, 0, 3), store(7, 8, 9, 10));
    assertHolds(2, 5, 6, 7, 8, 9, 10);
  }

  @Test
  void manyWritersAddFamiliesWhileOthersDelete() throws Exception {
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
    assertHolds(IntStream.rangeClosed(1, 40).toArray());
    await().until(() -> largeFiles().size() == 40);
  }

  /// Twice the process was killed between a file and its row; one of the chunks came again.
  @Test
  void filesThatNoRowNamesAreNeverReadAndGoWithTheirChunks() throws Exception {
    store(1, 2);
    assertEquals(List.of(1, 1), List.of(leaveFile(3), leaveFile(4)));
    assertEquals(List.of(2), store(3));
    close();
    open();
    assertHolds(3);
    delete(3, 4);
    await().until(() -> largeFiles().size() == 2);
  }

  @Test
  void chunksThatRocksDbWritesAnewStayFilesOfTheirOwn() {
    store(1, 2, 3, 4);
    merge(4);

    delete(3);

    assertEquals(3, data.store().bytes() / LENGTH);
    assertHolds(1, 2, 4);
  }

  @Test
  void blocksGoFromAFileThatHoldsSeveralChunks() {
    store(1);
    leaveFile(3, 4);

    delete(3);
    merge(1);

    assertEquals(2, data.store().bytes() / LENGTH);
  }

  /// RocksDB writes a file anew that has a sequence number, and stops if it meets damage there.
  @Test
  void aFileThatComesWhileDigestsAreTakenIsWrittenOnce() {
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

  /// As after a disk was full between the manifest and the file of settings.
  @Test
  void aFamilyThatWasMadeByHalfKeepsNoOtherFromBeingMade() throws Exception {
    store(1, 2);
    var half = new ColumnFamilyDescriptor("bulk-1".getBytes(StandardCharsets.UTF_8));
    data.store().database().use(it -> it.db().createColumnFamily(half)).close();
    assertThrows(ChunkRefusedException.class, () -> store(3));
    assertEquals(List.of(2, 2), store(3, 4));
    close();
    open();
    assertEquals(List.of(1), store(5));
  }

  @Test
  void theDamagedNeighbourThatIsDoubtedIsThatInTheSameFamily() throws Exception {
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
  void aRowThatNamesNoFamilyIsTheDamageOfOneChunk() {
    var refusal = assertThrows(ChunkRefusedException.class, () -> data.store().read(in(7), 0, 1));
    assertEquals(ErrorCode.CHECKSUM_MISMATCH, refusal.code());
    assertTrue(data.store().failure().isEmpty());
  }

  @Test
  void rowFormatIsPinned() {
    String row = "0103" + "00050000" + "00000002" + "00010000" + "00000003" + "0000000000000004";
    assertEquals(row + "00000000", HexFormat.of().formatHex(ChunkRowCodec.encode(in(0))));
    assertEquals(row + "00000007", HexFormat.of().formatHex(ChunkRowCodec.encode(in(7))));
  }

  private static ChunkRecord in(int family) {
    return new ChunkRecord(key(1), LENGTH, 2, BLOCK, 3, OptionalInt.of(family), 4);
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  private static SealedChunk content(int counter) {
    return SealedChunk.random(counter, LENGTH, BLOCK);
  }

  /// Stores chunks, and tells their families.
  private List<Integer> store(int... counters) {
    return IntStream.of(counters)
        .mapToObj(i -> content(i).storeIn(data.store(), key(i)).family().orElseThrow())
        .toList();
  }

  private int leaveFile(int... counters) {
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

  /// All files of this chunk's family.
  private void merge(int counter) {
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

  private void assertHolds(int... counters) {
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
