package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The free-space thresholds at which a metadata server rejects writes and at which it stops. It
/// stops before a write can fail, leaving enough space for a clean shutdown and a restart.
final class DiskSpaceThresholds {
  /// The ENOSPC text, which all libraries include in their error messages.
  private static final String NO_SPACE = "No space left on device";

  private static final int RESERVE_PARTS = 10;
  private static final int LAST_PARTS = 50;
  private static final int LAST_OF_RESERVE_PARTS = 5;

  private final Path data;
  private final FileStore disk;
  private final long reserveBytes;
  private final long lastBytes;

  private DiskSpaceThresholds(Path data, FileStore disk, long reserveBytes, long lastBytes) {
    this.data = data;
    this.disk = disk;
    this.reserveBytes = reserveBytes;
    this.lastBytes = lastBytes;
  }

  static DiskSpaceThresholds of(MetadataConfig config) throws StartRefusedException {
    try {
      Files.createDirectories(config.dataDir());
      FileStore disk = Files.getFileStore(config.dataDir());
      long diskBytes = disk.getTotalSpace();
      long reserve = Math.min(config.minFreeSpace().bytes(), diskBytes / RESERVE_PARTS);
      return new DiskSpaceThresholds(
          config.dataDir(),
          disk,
          reserve,
          Math.min(reserve / LAST_OF_RESERVE_PARTS, diskBytes / LAST_PARTS));
    } catch (IOException e) {
      throw new StartRefusedException(
          "data directory " + config.dataDir() + " cannot be used: " + e, e);
    }
  }

  /// Returns the free space below which regular writes are rejected: the smaller of the configured
  /// value and 10% of the disk.
  long reserveBytes() {
    return reserveBytes;
  }

  /// Returns an error if free space is too low for the server to run.
  Optional<StartRefusedException> exhausted() {
    try {
      return usableBytes() >= lastBytes ? Optional.empty() : Optional.of(refusal());
    } catch (IOException e) {
      return Optional.empty(); // an inaccessible disk fails elsewhere
    }
  }

  /// Replaces a failure caused by a full disk with an actionable error, because such failures can
  /// look like corruption. Returns other failures unchanged.
  Throwable explained(Throwable failure) {
    Optional<StartRefusedException> full = exhausted();
    for (Throwable at = failure; at != null && full.isEmpty(); at = at.getCause()) {
      if (String.valueOf(at.getMessage()).contains(NO_SPACE)) {
        full = refused();
      }
    }
    full.ifPresent(refusal -> refusal.addSuppressed(failure));
    return full.isPresent() ? full.get() : failure;
  }

  private Optional<StartRefusedException> refused() {
    try {
      return Optional.of(refusal());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private StartRefusedException refusal() throws IOException {
    return new StartRefusedException(
        "the disk of %s is full: %d MiB of %d MiB free, at least %d MiB required;"
                .formatted(
                    data, usableBytes() >> 20, diskBytes() >> 20, Math.max(1, lastBytes >> 20))
            + " no data was lost; free up space and restart the server");
  }

  private long usableBytes() throws IOException {
    return disk.getUsableSpace();
  }

  private long diskBytes() throws IOException {
    return disk.getTotalSpace();
  }
}
