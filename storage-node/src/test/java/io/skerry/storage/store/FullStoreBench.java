package io.skerry.storage.store;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.testing.SealedChunk;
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

/// What a large chunk costs a store that has many already (docs/benchmarks.md). Arguments: an empty
/// directory, numbers of chunks. It is filled with {@link Fillers}; the chunks that are measured
/// are whole.
final class FullStoreBench {
  private static final int BLOCK = 64 << 10;
  private static final SealedChunk CHUNK = SealedChunk.random(1, 5 * BLOCK, BLOCK);
  private static final int ROUNDS = 5;
  private static final int THREADS = 16;

  private int keys;

  public static void main(String[] arguments) throws Exception {
    FullStoreBench bench = new FullStoreBench();
    Fillers fillers = new Fillers();
    Path directory = Path.of(arguments[0]);
    for (String chunks : Arrays.copyOfRange(arguments, 1, arguments.length)) {
      try (DataDirectory data = open(directory)) {
        var _ = data.tryDirectWrites();
        fillers.fill(data.store(), Integer.parseInt(chunks));
        System.out.printf("%8s chunks:", chunks);
        bench.measure(data.store(), 1, 8);
        bench.measure(data.store(), THREADS, 4 * THREADS);
      }
      long began = System.nanoTime();
      try (var _ = open(directory)) {
        System.out.printf(" opened in %.1f s; %s%n", (System.nanoTime() - began) / 1e9, resident());
      }
    }
  }

  private static String resident() throws IOException {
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
      List<ChunkKey> some = Stream.generate(this::nextKey).limit(chunks).toList();
      stored[round] = rate(threads, some, key -> CHUNK.storeIn(store, key));
      deleted[round] = rate(threads, some, key -> store.delete(key).join());
    }
    Arrays.sort(stored);
    Arrays.sort(deleted);
    System.out.printf(
        " %d threads store %.1f/s, delete %.1f/s;",
        threads, stored[ROUNDS / 2], deleted[ROUNDS / 2]);
  }

  private static double rate(int threads, List<ChunkKey> some, Consumer<ChunkKey> work) {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      long began = System.nanoTime();
      List<CompletableFuture<Void>> all =
          some.stream()
              .map(key -> CompletableFuture.runAsync(() -> work.accept(key), pool))
              .toList();
      all.forEach(CompletableFuture::join);
      return some.size() * 1e9 / (System.nanoTime() - began);
    }
  }
}
