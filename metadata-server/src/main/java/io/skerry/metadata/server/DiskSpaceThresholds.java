package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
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

  private static final int RESERVE_DIVISOR = 10;
  private static final int STOP_DISK_DIVISOR = 50;
  private static final int STOP_RESERVE_DIVISOR = 5;

  private final Path dataDir;
  private final FileStore disk;
  private final long reserveBytes;
  private final long stopBytes;

  private DiskSpaceThresholds(Path dataDir, FileStore disk, long reserveBytes, long stopBytes) {
    this.dataDir = dataDir;
    this.disk = disk;
    this.reserveBytes = reserveBytes;
    this.stopBytes = stopBytes;
  }

  static DiskSpaceThresholds of(MetadataConfig config) throws StartRefusedException {
    try {
      Files.createDirectories(config.dataDir());
      FileStore disk = Files.getFileStore(config.dataDir());
      long diskBytes = disk.getTotalSpace();
      long reserve = Math.min(config.minFreeSpace().bytes(), diskBytes / RESERVE_DIVISOR);
      return new DiskSpaceThresholds(
          config.dataDir(),
          disk,
          reserve,
          Math.min(reserve / STOP_RESERVE_DIVISOR, diskBytes / STOP_DISK_DIVISOR));
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(config.dataDir()),
          "data directory " + config.dataDir() + " cannot be used: " + e,
          e);
    }
  }

  /// Returns the free space below which regular writes are rejected: the smaller of the configured
  /// value and 10% of the disk.
  long reserveBytes() {
    return reserveBytes;
  }

  /// Returns an error if free space is too low for the server to run.
  Optional<StartRefusedException> checkExhausted() {
    try {
      return disk.getUsableSpace() >= stopBytes ? Optional.empty() : Optional.of(diskFullError());
    } catch (IOException e) {
      return Optional.empty(); // an inaccessible disk fails elsewhere
    }
  }

  /// Replaces a failure caused by a full disk with an actionable error, because such failures can
  /// look like corruption. Returns other failures unchanged.
  Throwable diagnose(Throwable failure) {
    Optional<StartRefusedException> full = checkExhausted();
    for (Throwable cause = failure; cause != null && full.isEmpty(); cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).contains(NO_SPACE)) {
        full = tryDiskFullError();
      }
    }
    full.ifPresent(refusal -> refusal.addSuppressed(failure));
    return full.isPresent() ? full.get() : failure;
  }

  private Optional<StartRefusedException> tryDiskFullError() {
    try {
      return Optional.of(diskFullError());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private StartRefusedException diskFullError() throws IOException {
    return new StartRefusedException(
        RefusalCode.DISK_FULL,
        Subject.localPath(dataDir),
        "the disk of %s is full: %d MiB of %d MiB free, at least %d MiB required;"
                .formatted(
                    dataDir,
                    disk.getUsableSpace() >> 20,
                    disk.getTotalSpace() >> 20,
                    Math.max(1, stopBytes >> 20))
            + " no data was lost; free up space and restart the server");
  }
}
