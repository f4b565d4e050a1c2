package io.skerry.client.internal.blockcache;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Evicts the least recently used cache files to enforce a size limit and a free-space reserve.
/// Scans the directory, because other processes may share it. Sparse files count at their full
/// length. Not thread-safe.
final class DiskCacheEvictor {
  /// The directory is rescanned after this fraction of the limit has been written.
  private static final int SCAN_DIVISOR = 16;

  /// The fraction of the disk to leave free.
  private static final int RESERVE_DIVISOR = 20;

  private final Path directory;
  private final String suffix;
  private final long maxBytes;
  private final AvailableSpace availableSpace;

  /// Bytes that may be written before the next scan.
  private long remainingBytes;

  /// Reports the free bytes above the reserve; negative if the reserve is not met.
  @FunctionalInterface
  interface AvailableSpace {
    long bytes() throws IOException;
  }

  private record CacheFile(Path file, long bytes, long usedMillis) {}

  DiskCacheEvictor(Path directory, String suffix, long maxBytes, AvailableSpace availableSpace) {
    this.directory = directory;
    this.suffix = suffix;
    this.maxBytes = maxBytes;
    this.availableSpace = availableSpace;
  }

  /// Returns the available space of the disk that contains `directory`.
  static AvailableSpace ofDisk(Path directory) {
    return () -> {
      FileStore disk = Files.getFileStore(directory);
      return disk.getUsableSpace() - disk.getTotalSpace() / RESERVE_DIVISOR;
    };
  }

  /// Reserves space for a write, evicting files if necessary.
  ///
  /// @throws IOException if other data leaves too little space on the disk
  void reserve(long bytes) throws IOException {
    remainingBytes -= bytes;
    if (remainingBytes >= 0) {
      return;
    }
    remainingBytes = 0;
    List<CacheFile> files = files();
    long total = files.stream().mapToLong(CacheFile::bytes).sum();
    long limit = Math.min(maxBytes, total + availableSpace.bytes());
    long scanIntervalBytes = limit / SCAN_DIVISOR;
    if (total > limit - 2 * scanIntervalBytes) {
      delete(files, total - (limit - 3 * scanIntervalBytes));
    }
    if (scanIntervalBytes < bytes) {
      throw new IOException("the disk is nearly full");
    }
    remainingBytes = scanIntervalBytes - bytes;
  }

  private List<CacheFile> files() throws IOException {
    List<CacheFile> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, "*" + suffix)) {
      for (Path file : all) {
        try {
          BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
          files.add(
              new CacheFile(file, attributes.size(), attributes.lastModifiedTime().toMillis()));
        } catch (NoSuchFileException e) {
          // Evicted by another process.
        }
      }
    }
    return files;
  }

  private static void delete(List<CacheFile> files, long bytes) throws IOException {
    long remainingBytes = bytes;
    files.sort(Comparator.comparingLong(CacheFile::usedMillis));
    for (CacheFile file : files) {
      if (remainingBytes <= 0) {
        return;
      }
      Files.deleteIfExists(file.file());
      remainingBytes -= file.bytes();
    }
  }
}
