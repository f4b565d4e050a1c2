import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StoreResources;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Drives the store of a stopped node for `storage-scale`, and prints `name value` lines.
/// Arguments: `fill`, `open` or `delete`, the data directory, the chunk count, the scale, and
/// whether all chunks have the full size.
@SuppressWarnings("DefaultPackage") // launched from source
final class StorageScale {
  private static final int THREADS = 16;

  /// No such metadata group exists, so the cluster does not collect the chunks as garbage.
  private static final int GROUP = 999;

  private final RocksChunkStore store;
  private final int chunks;
  private final int scale;
  private final boolean large;
  private final int blockBytes;

  private StorageScale(RocksChunkStore store, int chunks, int scale, boolean large) {
    this.large = large;
    this.store = store;
    this.chunks = chunks;
    this.scale = scale;
    this.blockBytes =
        Math.max(BlockLayout.MIN_BLOCK_BYTES, BlockLayout.DEFAULT_BLOCK_BYTES / scale);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[1]);
    Path identity = directory.resolve("identity");
    long residentBefore = residentKibibytes();
    long startNanos = System.nanoTime();
    try (DataDirectory data =
        DataDirectory.open(
            directory,
            field(identity, "cluster"),
            field(identity, "node"),
            Clock.systemUTC(),
            StoreResources.SMALL)) {
      System.out.printf("open_millis %d%n", (System.nanoTime() - startNanos) / 1_000_000);
      System.out.printf("open_kib %d%n", residentKibibytes() - residentBefore);
      var _ = data.tryDirectWrites();
      var check =
          new StorageScale(
              data.store(),
              Integer.parseInt(arguments[2]),
              Integer.parseInt(arguments[3]),
              Boolean.parseBoolean(arguments[4]));
      check.scaleThresholds();
      switch (arguments[0]) {
        case "fill" -> check.fillAndCrash();
        case "delete" -> check.delete();
        default -> check.verify(check.chunks - 1);
      }
    }
  }

  /// The thresholds are deliberately not configurable.
  private void scaleThresholds() throws ReflectiveOperationException {
    if (scale > 1) {
      method(store, "setMaxBufferedBytes", int.class).invoke(store, (256 << 10) / scale);
      Object segments = method(store, "segments").invoke(store);
      method(segments, "setSegmentBytes", long.class).invoke(segments, (256 << 20) / scale);
      method(segments, "setDedicatedLimits", int.class, int.class)
          .invoke(segments, BlockLayout.LARGE_CHUNK_BYTES / scale, 2_048);
    }
  }

  private static Method method(Object target, String name, Class<?>... types)
      throws NoSuchMethodException {
    Method method = target.getClass().getDeclaredMethod(name, types);
    method.setAccessible(true);
    return method;
  }

  private void fillAndCrash() throws IOException {
    long before = writtenBytes();
    Duration cpuBefore = cpu();
    forEach(0, 1, this::write);
    long bytes = 0;
    for (int number = 0; number < chunks; number++) {
      bytes += length(number);
    }
    System.out.printf("stored_mib %d%n", bytes >> 20);
    System.out.printf("written_percent %d%n", 100 * (writtenBytes() - before) / bytes);
    System.out.printf("cpu_millis %d%n", cpu().minus(cpuBefore).toMillis());
    Runtime.getRuntime().halt(0);
  }

  private void write(int number) {
    int length = length(number);
    byte[] bytes = new byte[blockBytes + BlockLayout.TAG_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    CRC32C checksum = new CRC32C();
    try (ChunkWrite write = store.write(key(number), blockBytes, 1)) {
      write.expectLength(length * scale);
      for (int block = 0; block < BlockLayout.blocks(length, blockBytes); block++) {
        int size = BlockLayout.plainBytes(length, blockBytes, block) + BlockLayout.TAG_BYTES;
        checksum.update(bytes, 0, size);
        write.append(
            new EncryptedBlock(
                block, BlockLayout.checksum(bytes, 0, size), ByteBuffer.wrap(bytes, 0, size)));
      }
      write.commit(length, (int) checksum.getValue()).join();
    }
  }

  /// Deletes every second chunk and then the rest, and waits for the space each time.
  private void delete() throws InterruptedException {
    long full = store.bytes();
    forEach(0, 2, number -> store.delete(key(number)).join());
    awaitSize("half_reclaimed_seconds", full * 2 / 3);
    forEach(1, 2, this::verify);
    forEach(1, 2, number -> store.delete(key(number)).join());
    awaitSize("all_reclaimed_seconds", full / 100);
  }

  private void awaitSize(String name, long bytes) throws InterruptedException {
    int seconds = 0;
    while (store.bytes() > bytes) {
      if (++seconds > 1_800) {
        throw new IllegalStateException(store.bytes() + " bytes remain, expected " + bytes);
      }
      Thread.sleep(1_000);
    }
    System.out.printf("%s %d%n", name, seconds);
  }

  private void verify(int number) {
    ChunkVerification.verify(store, store.find(key(number)).orElseThrow());
  }

  private void forEach(int first, int step, IntConsumer action) {
    AtomicInteger next = new AtomicInteger(first);
    Runnable worker =
        () -> {
          for (int number = next.getAndAdd(step); number < chunks; number = next.getAndAdd(step)) {
            action.accept(number);
            if (number % 100_000 == 99_999) {
              System.err.printf("%d of %d chunks%n", number + 1, chunks);
            }
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(worker, Thread.ofPlatform()::start))
        .limit(THREADS)
        .toList()
        .forEach(CompletableFuture::join);
  }

  private int length(int number) {
    return (large ? 16 << 20 : new SplittableRandom(number).nextInt(300_000, 10_000_000)) / scale;
  }

  private static ChunkKey key(int number) {
    return new ChunkKey(1 + number % 127, ChunkId.of(1, GROUP, number + 1));
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static long residentKibibytes() throws IOException {
    return Long.parseLong(field(Path.of("/proc/self/status"), "RssAnon").replace(" kB", ""));
  }

  private static long writtenBytes() throws IOException {
    return Long.parseLong(field(Path.of("/proc/self/io"), "write_bytes"));
  }

  private static String field(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name + ":"))
        .findAny()
        .orElseThrow()
        .substring(name.length() + 1)
        .strip();
  }
}
