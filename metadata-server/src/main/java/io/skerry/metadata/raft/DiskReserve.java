package io.skerry.metadata.raft;

import io.skerry.metadata.model.cluster.Node;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks whether free disk space has fallen below the reserve. Queries the file system at most
/// once per second.
final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Path directory;
  private final long minFreeBytes;

  /// Cached because the lookup reads the whole mount table.
  private volatile Optional<FileStore> disk = Optional.empty();

  private volatile Reading last;

  private record Reading(Node.Space space, long atNanos) {}

  DiskReserve(Path directory, long minFreeBytes) {
    this.directory = directory;
    this.minFreeBytes = minFreeBytes;
    this.last = new Reading(measure(), System.nanoTime());
  }

  /// Returns whether free space is below the reserve.
  boolean isLow() {
    return space().isFull();
  }

  /// Returns the capacity and the free space in excess of the reserve.
  Node.Space space() {
    Reading reading = last;
    long now = System.nanoTime();
    if (now - reading.atNanos() < CACHE_TTL_NANOS) {
      return reading.space();
    }
    Node.Space space = measure();
    if (space.isFull() != reading.space().isFull()) {
      LOG.warn(
          "free space in {} is {} the reserve of {} bytes",
          directory,
          space.isFull() ? "below" : "above",
          minFreeBytes);
    }
    last = new Reading(space, now);
    return space;
  }

  private Node.Space measure() {
    try {
      FileStore store = disk.isPresent() ? disk.get() : Files.getFileStore(directory);
      disk = Optional.of(store);
      return new Node.Space(
          store.getTotalSpace(), Math.max(0, store.getUsableSpace() - minFreeBytes));
    } catch (IOException e) {
      LOG.warn("cannot determine free space in {}", directory, e);
      return new Node.Space(1, 1);
    }
  }
}
