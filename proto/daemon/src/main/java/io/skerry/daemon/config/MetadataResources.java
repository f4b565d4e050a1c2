package io.skerry.daemon.config;

import java.util.Optional;

/// The threads, admission limits and RocksDB memory of a metadata server.
public record MetadataResources(
    @Key(doc = "Threads for incoming connections." + SharedKeys.SIZED, min = "1", max = "256")
        Optional<Integer> eventLoops,
    @Key(
            doc = "Threads that read the database for requests." + SharedKeys.SIZED,
            min = "2",
            max = "1024")
        Optional<Integer> readThreads,
    @Key(
            doc = "Threads for long scans, such as tree walks." + SharedKeys.SIZED,
            min = "1",
            max = "256")
        Optional<Integer> scanThreads,
    @Key(doc = "Threads for periodic tasks." + SharedKeys.SIZED, min = "4", max = "256")
        Optional<Integer> backgroundThreads,
    @Key(
            doc = "Threads for Raft requests from other servers." + SharedKeys.SIZED,
            min = "2",
            max = "256")
        Optional<Integer> raftThreads,
    @Key(
            doc = "Threads for RocksDB flushes and compactions." + SharedKeys.SIZED,
            min = "2",
            max = "256")
        Optional<Integer> compactionThreads,
    @Key(
            doc = "Maximum number of requests in progress." + SharedKeys.SIZED,
            min = "64",
            max = "1000000")
        Optional<Integer> requests,
    @Key(
            doc = "Maximum number of long-lived streams." + SharedKeys.SIZED,
            min = "64",
            max = "10000000")
        Optional<Integer> streams,
    @Key(
            doc = "RocksDB cache of all metadata groups, outside the heap." + SharedKeys.SIZED,
            min = "8MiB",
            max = "1TiB")
        Optional<ByteSize> blockCache,
    @Key(
            doc = "RocksDB write buffer; each metadata group has up to two." + SharedKeys.SIZED,
            min = "1MiB",
            max = "1GiB")
        Optional<ByteSize> writeBuffer) {
  private static final long HEAP_PER_REQUEST = 128 << 10;
  private static final long HEAP_PER_STREAM = 32 << 10;

  /// Native memory for compiled code, stacks and network buffers.
  private static final long JVM_BYTES = 384 << 20;

  /// The values in effect.
  public record Sizes(
      int eventLoops,
      int readThreads,
      int scanThreads,
      int backgroundThreads,
      int raftThreads,
      int compactionThreads,
      int requests,
      int streams,
      long blockCacheBytes,
      long writeBufferBytes) {}

  /// Derives the values that are not configured.
  public Sizes resolve(Machine machine) {
    long cores = machine.usableCores();
    return new Sizes(
        eventLoops.orElse(Math.clamp(2 * cores, 2, 32)),
        readThreads.orElse(Math.clamp(4 * cores, 16, 128)),
        scanThreads.orElse(Math.clamp(cores / 2, 2, 16)),
        backgroundThreads.orElse(Math.clamp(cores / 2, 4, 16)),
        raftThreads.orElse(Math.clamp(cores / 2, 6, 32)),
        compactionThreads.orElse(Math.clamp(cores / 2, 2, 16)),
        requests.orElse(Math.clamp(machine.heapBytes() / HEAP_PER_REQUEST, 4_096, 32_768)),
        streams.orElse(Math.clamp(machine.heapBytes() / HEAP_PER_STREAM, 20_000, 500_000)),
        blockCache
            .map(ByteSize::bytes)
            .orElse(Math.max(16L << 20, (machine.nativeBytes() - JVM_BYTES) / 4)),
        writeBuffer
            .map(ByteSize::bytes)
            .orElse(Math.clamp(machine.nativeBytes() / 256, 8L << 20, 64L << 20)));
  }
}
