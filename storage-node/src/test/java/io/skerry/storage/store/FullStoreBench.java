package io.skerry.storage.store;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Measures how the cost of storing and deleting a large chunk grows with the number of chunks
/// (docs/benchmarks.md). Arguments: an empty directory, followed by chunk counts. The store is
/// populated with {@link FillerFiles}; the measured chunks are real.
final class FullStoreBench {
  private static final int BLOCK = 64 << 10;
  private static final TestChunk CHUNK = TestChunk.random(1, 5 * BLOCK, BLOCK);
  private static final int ROUNDS = 5;
  private static final int THREADS = 16;

  private int keys;

  public static void main(String[] arguments) throws Exception {
    FullStoreBench bench = new FullStoreBench();
    FillerFiles fillers = new FillerFiles();
    Path directory = Path.of(arguments[0]);
    for (String chunks : Arrays.copyOfRange(arguments, 1, arguments.length)) {
      try (DataDirectory data = open(directory)) {
        var _ = data.tryDirectWrites();
        fillers.fill(data.store(), Integer.parseInt(chunks));
        System.out.printf("%8s chunks:", chunks);
        bench.measure(data.store(), 1, 8);
        bench.measure(data.store(), THREADS, 4 * THREADS);
      }
      long start = System.nanoTime();
      try (var _ = open(directory)) {
        System.out.printf(
            " opened in %.1f s; %s%n", (System.nanoTime() - start) / 1e9, residentMemory());
      }
    }
  }

  private static String residentMemory() throws IOException {
    try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
      return lines.filter(line -> line.startsWith("VmRSS")).findAny().orElseThrow();
    }
  }

  private static DataDirectory open(Path directory) throws StartRefusedException {
    return DataDirectory.open(directory, "bench", "s1", Clock.systemUTC());
  }

  private ChunkKey nextKey() {
    keys++;
    return new ChunkKey(keys % 64, ChunkId.of(2, 1, keys));
  }

  private void measure(RocksChunkStore store, int threads, int chunks) {
    double[] stored = new double[ROUNDS];
    double[] deleted = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      List<ChunkKey> batch = Stream.generate(this::nextKey).limit(chunks).toList();
      stored[round] = rate(threads, batch, key -> CHUNK.storeIn(store, key));
      deleted[round] = rate(threads, batch, key -> store.delete(key).join());
    }
    Arrays.sort(stored);
    Arrays.sort(deleted);
    System.out.printf(
        " %d threads store %.1f/s, delete %.1f/s;",
        threads, stored[ROUNDS / 2], deleted[ROUNDS / 2]);
  }

  private static double rate(int threads, List<ChunkKey> batch, Consumer<ChunkKey> work) {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      long start = System.nanoTime();
      List<CompletableFuture<Void>> all =
          batch.stream()
              .map(key -> CompletableFuture.runAsync(() -> work.accept(key), pool))
              .toList();
      all.forEach(CompletableFuture::join);
      return batch.size() * 1e9 / (System.nanoTime() - start);
    }
  }
}
