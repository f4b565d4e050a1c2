package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;

/// Tests that a bit flip on disk affects only one chunk. By default, RocksDB stops accepting writes
/// once a compaction encounters corruption.
final class FlippedBytesTest {
  private static final int BLOCK = 64 * 1024;
  private static final int CHUNKS = 40;
  private static final TestChunk SMALL = TestChunk.random(1, 3 * BLOCK + 5, BLOCK);
  private static final TestChunk LARGE = TestChunk.random(2, 20 * BLOCK + 5, BLOCK);

  @TempDir private Path dir;

  private DataDirectory open() throws Exception {
    return DataDirectory.open(dir.resolve("data"), "c1", "s1", Clock.systemUTC());
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  @Test
  void smallChunkCorruptionIsContained() throws Exception {
    assertCorruptionIsContained(SMALL);
  }

  @Test
  void largeChunkCorruptionIsContained() throws Exception {
    assertCorruptionIsContained(LARGE);
  }

  @Test
  void neighborOfCorruptChunkCanBeDeleted() throws Exception {
    try (DataDirectory data = open()) {
      LARGE.storeIn(data.store(), key(1));
      TestChunk.random(3, 21 * BLOCK, BLOCK).storeIn(data.store(), key(2));
    }
    flipInLargestTable(length -> 100); // in the first block, which every seek reads
    try (DataDirectory data = open()) {
      data.store().delete(key(1)).join();
      data.store().delete(key(0)).join();
      assertEquals(List.of(key(2)), corruptKeys(data.store()));
    }
  }

  @Test
  void p6EvictedChunksAreReadFromDisk() throws Exception {
    try (DataDirectory data = open()) {
      RocksChunkStore store = data.store();
      store.evictFromCache(SMALL.storeIn(store, key(1)));
      assertLargestTableIsNotCached();
      flipInLargestTable(length -> length / 2);
      ChunkRecord large = LARGE.storeIn(store, key(2));
      assertEquals(List.of(key(1)), corruptKeys(store));

      var _ = Files.readAllBytes(largestTable());
      store.evictFromCache(large);
      assertLargestTableIsNotCached();
    }
  }

  private void assertLargestTableIsNotCached() throws IOException {
    boolean evictable = OS.LINUX.isCurrentOs() && !Files.getFileStore(dir).type().equals("tmpfs");
    try (FileChannel file = FileChannel.open(largestTable());
        Arena arena = Arena.ofConfined()) {
      assertFalse(
          evictable && file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena).isLoaded());
    }
  }

  private void assertCorruptionIsContained(TestChunk content) throws Exception {
    try (DataDirectory data = open()) {
      IntStream.range(0, CHUNKS).forEach(i -> content.storeIn(data.store(), key(i)));
      flush(data.store());
    }
    flipInLargestTable(length -> length / 2);
    try (DataDirectory data = open()) {
      RocksChunkStore store = data.store();
      List<ChunkKey> corrupt = corruptKeys(store);
      assertEquals(1, corrupt.size(), corrupt.toString());
      compact(store);
      assertEquals(
          corrupt, corruptKeys(store), "compaction must neither hide nor spread corruption");
      store.delete(corrupt.get(0)).join();
      content.storeIn(store, key(CHUNKS));
      compact(store);
      assertEquals(List.of(), corruptKeys(store));
      assertTrue(store.failure().isEmpty(), store.failure().toString());
    }
  }

  private static List<ChunkKey> corruptKeys(RocksChunkStore store) {
    return IntStream.rangeClosed(0, CHUNKS)
        .mapToObj(FlippedBytesTest::key)
        .filter(key -> store.find(key).filter(chunk -> isCorrupt(store, chunk)).isPresent())
        .toList();
  }

  private static boolean isCorrupt(RocksChunkStore store, ChunkRecord chunk) {
    try {
      ChunkVerification.verify(store, chunk);
      return false;
    } catch (ChunkRefusedException e) {
      assertEquals(ErrorCode.CHECKSUM_MISMATCH, e.code());
      return true;
    }
  }

  private static void flush(RocksChunkStore store) {
    var _ =
        store
            .database()
            .use(
                handles -> {
                  try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
                    handles
                        .db()
                        .flush(
                            options,
                            List.of(
                                handles.blocks(),
                                handles.bulk().forNewFile().handle(),
                                handles.chunks()));
                  }
                  return true;
                });
  }

  /// Forces the compaction that RocksDB would eventually run in the background.
  private static void compact(RocksChunkStore store) {
    flush(store);
    var _ =
        store
            .database()
            .use(
                handles -> {
                  for (ColumnFamilyHandle family :
                      List.of(handles.blocks(), handles.bulk().forNewFile().handle())) {
                    handles.db().compactRange(family);
                  }
                  return true;
                });
  }

  private Path largestTable() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("data/chunks"))) {
      return files
          .filter(file -> file.toString().matches(".*(sst|blob)"))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  private void flipInLargestTable(LongUnaryOperator offsetForLength) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(largestTable().toFile(), "rw")) {
      long position = offsetForLength.applyAsLong(bytes.length());
      bytes.seek(position);
      int value = bytes.read();
      bytes.seek(position);
      bytes.write(value ^ 0x40);
    }
  }
}
