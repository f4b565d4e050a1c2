package io.skerry.daemon.config;

import java.util.Optional;

/// The threads and admission limits of a storage node.
public record StorageResources(
    @Key(doc = "Threads for incoming connections." + SharedKeys.SIZED, min = "1", max = "256")
        Optional<Integer> eventLoops,
    @Key(
            doc = "Threads for connections to other storage nodes." + SharedKeys.SIZED,
            min = "1",
            max = "256")
        Optional<Integer> peerEventLoops,
    @Key(
            doc = "Threads that access the disks for requests." + SharedKeys.SIZED,
            min = "2",
            max = "2048")
        Optional<Integer> ioThreads,
    @Key(
            doc = "Limit for each of concurrent reads, writes and puts." + SharedKeys.SIZED,
            min = "8",
            max = "16384")
        Optional<Integer> streams) {
  /// Maximum heap and direct memory per stream, counting both encoded and decoded frames in flight.
  private static final long STREAM_BYTES = 8 << 20;

  /// The values in effect.
  public record Sizes(int eventLoops, int peerEventLoops, int ioThreads, int streams) {}

  /// Derives the values that are not configured.
  public Sizes resolve(Machine machine, int disks) {
    long cores = machine.usableCores();
    return new Sizes(
        eventLoops.orElse(Math.clamp(cores, 1, 32)),
        peerEventLoops.orElse(Math.clamp(cores / 4, 1, 8)),
        ioThreads.orElse(Math.clamp(Math.max(2 * cores, 8L * disks), 16, 512)),
        streams.orElse(Math.clamp(machine.heapBytes() / STREAM_BYTES, 8, 1_024)));
  }
}
