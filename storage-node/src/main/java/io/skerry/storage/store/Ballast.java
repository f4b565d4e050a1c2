package io.skerry.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file that occupies part of the free-space reserve. It is deleted when the disk fills up, so
/// that the store can still start, recover and delete chunks, and is recreated when space is
/// available.
public final class Ballast {
  /// Twice the free space that RocksDB requires to resume writing after a full disk.
  private static final long MAX_BYTES = 32L << 20;

  private static final int WRITE_BYTES = 1 << 20;
  private static final Logger log = LoggerFactory.getLogger(Ballast.class);

  private final Path file;

  Ballast(Path directory) {
    this.file = directory.resolve("ballast");
  }

  /// Returns the file's size, or 0 if it does not exist.
  public long sizeBytes() throws IOException {
    return Files.exists(file) ? Files.size(file) : 0;
  }

  /// Deletes the file if free space is too low for the store to operate.
  ///
  /// @return whether this call deleted it
  boolean release(long usableBytes, boolean outOfSpace) throws IOException {
    boolean needed = outOfSpace || usableBytes < MAX_BYTES / 2;
    if (!needed || !Files.deleteIfExists(file)) {
      return false;
    }
    log.atWarn().addKeyValue("usableBytes", usableBytes).log("ballast released");
    return true;
  }

  /// Creates the file if there is enough free space above the reserve.
  void fill(long usableBytes, long reserveBytes) throws IOException {
    long bytes = Math.min(MAX_BYTES, reserveBytes / 2);
    if (usableBytes < reserveBytes + bytes || sizeBytes() == bytes) {
      return;
    }
    try (FileChannel out =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      for (long offset = 0; offset < bytes; offset += WRITE_BYTES) {
        int length = (int) Math.min(WRITE_BYTES, bytes - offset);
        out.write(ByteBuffer.allocate(length), offset);
      }
    }
  }
}
