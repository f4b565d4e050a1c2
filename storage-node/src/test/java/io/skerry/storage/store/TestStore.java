package io.skerry.storage.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A store with numbered chunks that can be restarted, crashed and corrupted.
final class TestStore implements AutoCloseable {
  static final int BLOCK = 4 * 1024;
  static final int BLOCKS = 5;
  static final int LENGTH = BLOCKS * BLOCK;
  static final int CHUNKS_PER_SEGMENT = 10;

  private Path directory;
  private DataDirectory data;

  TestStore(Path parent) throws Exception {
    directory = parent.resolve("data");
    data = open(directory);
  }

  private static DataDirectory open(Path directory) throws Exception {
    DataDirectory data =
        DataDirectory.open(directory, "c1", "s1", Clock.systemUTC(), StoreResources.SMALL);
    data.store().segments().setSegmentBytes((long) CHUNKS_PER_SEGMENT * LENGTH);
    data.store().database().setMaxFilesPerFamily(2);
    return data;
  }

  RocksChunkStore store() {
    return data.store();
  }

  void restart() throws Exception {
    close();
    data = open(directory);
  }

  /// Continues with a copy of the files as they are now. No background work may be running.
  void crash() throws Exception {
    Path copy = directory.resolveSibling(directory.getFileName() + "-crashed");
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    directory = copy;
    restart();
  }

  static ChunkKey key(int number) {
    return new ChunkKey(number % 7, ChunkId.of(77, 1, number));
  }

  static TestChunk content(int number) {
    return TestChunk.random(number, LENGTH, BLOCK);
  }

  void write(IntStream numbers) {
    numbers.forEach(number -> content(number).storeIn(store(), key(number)));
  }

  void delete(IntStream numbers) {
    numbers.forEach(number -> store().delete(key(number)).join());
  }

  void assertStored(IntStream numbers) {
    for (int number : numbers.toArray()) {
      assertEquals(content(number).run(0, BLOCKS), read(number));
    }
  }

  EncryptedRun read(int number) {
    return store().read(store().find(key(number)).orElseThrow(), 0, BLOCKS);
  }

  Location location(int number) {
    return store().reader().locate(key(number)).orElseThrow().location();
  }

  Path file(int number) {
    return store().segments().file(location(number).segment()).orElseThrow();
  }

  /// Waits until the segment files have the size of this many chunks.
  void awaitSizeInChunks(int chunks) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertEquals(chunks, store().bytes() / (LENGTH * 1.02), 0.5));
  }

  Path log() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("chunks"))) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  static void flip(Path file, long position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int value = bytes.read();
      bytes.seek(position);
      bytes.write(value ^ 0x40);
    }
  }

  @Override
  public void close() {
    data.close();
  }
}
