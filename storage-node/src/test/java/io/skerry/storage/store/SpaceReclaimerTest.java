package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;

/// Tests that a full node reclaims the space of deleted small chunks without further writes.
final class SpaceReclaimerTest {
  private static final int BLOCK = 64 * 1024;
  private static final int FILES = 8;
  private static final int CHUNKS_PER_FILE = 10;
  private static final TestChunk SMALL = TestChunk.random(1, 2 * BLOCK, BLOCK);

  @TempDir private Path dir;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reclaimsSpaceOfDeletedSmallChunks(boolean deletesContinue) throws Exception {
    try (DataDirectory data = DataDirectory.open(dir, "c1", "s1", Clock.systemUTC())) {
      RocksChunkStore store = data.store();
      for (int file = 0; file < FILES; file++) {
        chunksOf(file).forEach(key -> SMALL.storeIn(store, key));
        flush(store);
      }
      SpaceReclaimer reclaimer = new SpaceReclaimer(store.database(), dir.resolve("chunks"));
      long full = blobBytes();
      chunksOf(0).forEach(key -> store.delete(key).join());
      chunksOf(1).forEach(key -> store.delete(key).join());
      IntStream.range(2, FILES)
          .forEach(file -> chunksOf(file).skip(4).forEach(key -> store.delete(key).join()));
      assertEquals(full, blobBytes());

      reclaimer.runPass();
      assertEquals(
          0.75, (double) blobBytes() / full, 0.01, "blob files without live data are deleted");
      store.setBlobGcEnabled(true);
      reclaimer.setRelocationAllowed(true);
      if (deletesContinue) {
        reclaimer.recordDelete();
      }
      reclaimer.runPass();
      assertEquals(
          0.3, (double) blobBytes() / full, 0.01, "partially live blob files are rewritten");
      for (ChunkKey key :
          IntStream.range(2, FILES).boxed().flatMap(f -> chunksOf(f).limit(4)).toList()) {
        ChunkRecord live = store.find(key).orElseThrow();
        assertEquals(SMALL.run(0, 2), store.read(live, 0, 2));
      }
      assertTrue(store.failure().isEmpty());
    }
  }

  private static Stream<ChunkKey> chunksOf(int file) {
    return IntStream.range(0, CHUNKS_PER_FILE)
        .mapToObj(i -> new ChunkKey(9, ChunkId.of(77, 1, 1_000L * i + file)));
  }

  private static void flush(RocksChunkStore store) {
    var _ =
        store
            .database()
            .use(
                handles -> {
                  try (FlushOptions options = new FlushOptions()) {
                    handles.db().flush(options, handles.blocks());
                  }
                  return true;
                });
  }

  private long blobBytes() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("chunks"))) {
      return files
          .filter(file -> file.toString().endsWith(".blob"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
