package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.testing.SealedChunk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;

/// What bytes that flip on the disk do to the store: one chunk is damaged, and nothing else.
/// RocksDB itself would take no write any more once it met them while it merges files.
final class FlippedBytesTest {
  private static final int BLOCK = 64 * 1024;
  private static final int CHUNKS = 40;
  private static final SealedChunk SMALL = SealedChunk.random(1, 3 * BLOCK + 5, BLOCK);
  private static final SealedChunk LARGE = SealedChunk.random(2, 20 * BLOCK + 5, BLOCK);

  @TempDir private Path dir;

  private DataDirectory open() throws Exception {
    return DataDirectory.open(dir.resolve("data"), "c1", "s1", Clock.systemUTC());
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  @Test
  void smallChunksNextToADamagedOneStayAndTheStoreGoesOn() throws Exception {
    survives(SMALL);
  }

  @Test
  void largeChunksNextToADamagedOneStayAndTheStoreGoesOn() throws Exception {
    survives(LARGE);
  }

  @Test
  void aChunkBesideADamagedOneIsDeleted() throws Exception {
    try (DataDirectory data = open()) {
      LARGE.storeIn(data.store(), key(1));
      SealedChunk.random(3, 21 * BLOCK, BLOCK).storeIn(data.store(), key(2));
    }
    flipInLargestTable(length -> 100); // in the first block, which a search for any key reads
    try (DataDirectory data = open()) {
      data.store().delete(key(1)).join();
      data.store().delete(key(0)).join();
      assertEquals(List.of(key(2)), damaged(data.store()));
    }
  }

  private void survives(SealedChunk content) throws Exception {
    try (DataDirectory data = open()) {
      IntStream.range(0, CHUNKS).forEach(i -> content.storeIn(data.store(), key(i)));
      flush(data.store());
    }
    flipInLargestTable(length -> length / 2);
    try (DataDirectory data = open()) {
      RocksChunkStore store = data.store();
      List<ChunkKey> damaged = damaged(store);
      assertEquals(1, damaged.size(), damaged.toString());
      merge(store);
      assertEquals(damaged, damaged(store), "merging files neither hides nor spreads it");
      store.delete(damaged.get(0)).join();
      content.storeIn(store, key(CHUNKS));
      merge(store);
      assertEquals(List.of(), damaged(store));
      assertTrue(store.failure().isEmpty(), store.failure().toString());
    }
  }

  private static List<ChunkKey> damaged(RocksChunkStore store) {
    return IntStream.rangeClosed(0, CHUNKS)
        .mapToObj(FlippedBytesTest::key)
        .filter(key -> store.find(key).filter(chunk -> isDamaged(store, chunk)).isPresent())
        .toList();
  }

  private static boolean isDamaged(RocksChunkStore store, ChunkRecord chunk) {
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

  /// What RocksDB does by itself when files have become many.
  private static void merge(RocksChunkStore store) {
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

  private void flipInLargestTable(LongUnaryOperator where) throws IOException {
    Path table;
    try (Stream<Path> files = Files.list(dir.resolve("data/chunks"))) {
      table =
          files
              .filter(file -> file.toString().matches(".*(sst|blob)"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
    }
    try (RandomAccessFile bytes = new RandomAccessFile(table.toFile(), "rw")) {
      long position = where.applyAsLong(bytes.length());
      bytes.seek(position);
      int value = bytes.read();
      bytes.seek(position);
      bytes.write(value ^ 0x40);
    }
  }
}
