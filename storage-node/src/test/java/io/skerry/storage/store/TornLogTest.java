package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TornLogTest {
  private static final int BLOCK = 64 * 1024;
  private static final TestChunk CONTENT = TestChunk.random(1, 3 * BLOCK, BLOCK);
  private static final ChunkKey INTACT = new ChunkKey(9, ChunkId.of(77, 1, 1));
  private static final ChunkKey TORN = new ChunkKey(9, ChunkId.of(77, 1, 2));

  @TempDir private Path dir;

  private DataDirectory open() throws Exception {
    return DataDirectory.open(dir, "c1", "s1", Clock.systemUTC());
  }

  /// Simulates power loss: the WAL has its new length, but a page of the last record is missing.
  @Test
  void tornLastRecordDoesNotAffectEarlierOnes() throws Exception {
    try (DataDirectory data = open()) {
      CONTENT.storeIn(data.store(), INTACT);
      CONTENT.storeIn(data.store(), TORN);
    }
    try (RandomAccessFile log = new RandomAccessFile(log().toFile(), "rw")) {
      log.seek(log.length() * 3 / 4);
      log.write(new byte[4096]);
    }
    try (DataDirectory data = open()) {
      assertStored(data.store(), INTACT);
      assertTrue(data.store().find(TORN).isEmpty());
      CONTENT.storeIn(data.store(), TORN);
    }
    try (DataDirectory data = open()) {
      assertStored(data.store(), INTACT);
      assertStored(data.store(), TORN);
    }
  }

  private static void assertStored(RocksChunkStore store, ChunkKey key) {
    ChunkRecord chunk = store.find(key).orElseThrow();
    assertEquals(CONTENT.run(0, 3), store.read(chunk, 0, 3));
  }

  private Path log() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("chunks"))) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }
}
