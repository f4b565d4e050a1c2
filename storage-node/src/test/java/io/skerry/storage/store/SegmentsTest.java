package io.skerry.storage.store;

import static io.skerry.storage.store.TestStore.BLOCK;
import static io.skerry.storage.store.TestStore.key;
import static java.util.stream.IntStream.range;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.testing.TestChunk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;

/// Tests how chunks are assigned to segment files.
final class SegmentsTest {
  private TestStore disk;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    disk = new TestStore(directory);
  }

  @AfterEach
  void close() {
    disk.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {BLOCK, 1 << 20})
  void streamedAndBufferedChunksShareFiles(int maxBufferedBytes) throws Exception {
    disk.store().setMaxBufferedBytes(maxBufferedBytes);
    disk.write(range(0, 20));
    disk.restart();
    disk.write(range(20, 25));
    disk.crash();
    disk.assertStored(range(0, 25));
    assertEquals(2, range(0, 20).mapToObj(disk::file).distinct().count());
    assertEquals(1, disk.location(24).segment() % SegmentFamilies.MAX_FAMILIES, "a new family");
  }

  @Test
  void stalledWriteDelaysNoOtherAndLeavesItsSegmentUsable() throws Exception {
    disk.store().reclaimer().close();
    disk.store().setMaxBufferedBytes(0);
    disk.write(range(0, 1));
    try (ChunkWrite stalled = disk.store().write(key(2), BLOCK, 1)) {
      stalled.append(new EncryptedBlock(0, 0, ByteBuffer.allocate(100)));
      disk.write(range(1, 2));
    }
    disk.store().commits().submit(_ -> {}).join();
    disk.write(range(2, 3));
    assertEquals(disk.file(0), disk.file(2));
    disk.restart();
    disk.assertStored(range(0, 3));
  }

  @Test
  void largeChunkHasItsOwnFile() throws Exception {
    disk.write(range(0, 1));
    TestChunk large = TestChunk.random(1, BlockLayout.LARGE_CHUNK_BYTES, 1 << 20);
    ChunkRecord chunk = large.storeIn(disk.store(), key(1));
    assertEquals(large.run(7, 1), disk.store().read(chunk, 7, 1));
    disk.restart();
    assertEquals(large.run(7, 1), disk.store().read(chunk, 7, 1));
    assertNotEquals(disk.file(0), disk.file(1));
    disk.delete(range(1, 2));
    disk.awaitSizeInChunks(1);
  }

  @Test
  void wrongSizeEstimatesDoNotMultiplyFiles() {
    disk.store().setMaxBufferedBytes(0);
    range(0, 5).forEach(i -> TestStore.content(i).storeIn(disk.store(), key(i), Integer.MAX_VALUE));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> range(0, 5).mapToLong(i -> disk.location(i).segment()).distinct().count() == 1);
    disk.assertStored(range(0, 5));
  }

  /// Simulates the disk filling up between the writes of the MANIFEST and the OPTIONS file.
  @Test
  void partiallyCreatedFamilyDoesNotBlockNewFamilies() throws Exception {
    disk.write(range(0, 20));
    disk.restart();
    var partial = new ColumnFamilyDescriptor("segments-1".getBytes(StandardCharsets.UTF_8));
    disk.store().database().use(it -> it.db().createColumnFamily(partial)).close();
    assertThrows(CompletionException.class, () -> disk.write(range(20, 21)));
    disk.write(range(20, 21));
    disk.restart();
    disk.assertStored(range(0, 21));
  }

  @Test
  void rowFormatIsPinned() {
    var stored = new StoredChunk(new ChunkRecord(key(1), 1, 2, 3, 4, 5), new Location(6, 7, 8));
    assertEquals(
        "01 00000001 00000002 00000003 00000004 0000000000000005 0000000000000006 00000007 00000008"
            .replace(" ", ""),
        HexFormat.of().formatHex(ChunkRowCodec.encode(stored)));
  }
}
