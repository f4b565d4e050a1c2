package io.skerry.transport.cache;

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
import java.util.PriorityQueue;
import java.util.Queue;

/// Evicts the least recently used cache files to enforce a size limit and a free-space reserve.
/// Scans the directory, because other processes may share it. Sparse files count at their full
/// length. Not thread-safe.
final class DiskCacheEvictor {
  /// The directory is rescanned after this fraction of the limit has been written.
  private static final int SCAN_DIVISOR = 16;

  /// The fraction of the disk to leave free.
  private static final int RESERVE_DIVISOR = 20;

  /// Bounds the memory of a scan. The oldest files are the candidates for eviction.
  private static final int MAX_CANDIDATES = 50_000;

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

  private record Scan(long totalBytes, List<CacheFile> candidates) {}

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
    Scan scan = scan();
    long total = scan.totalBytes();
    long limit = Math.min(maxBytes, total + availableSpace.bytes());
    long scanIntervalBytes = limit / SCAN_DIVISOR;
    if (total > limit - 2 * scanIntervalBytes) {
      long excess = delete(scan.candidates(), total - (limit - 3 * scanIntervalBytes));
      while (excess > 0 && scan.candidates().size() == MAX_CANDIDATES) {
        scan = scan();
        excess = delete(scan.candidates(), excess);
      }
    }
    if (scanIntervalBytes < bytes) {
      throw new IOException("the disk is nearly full");
    }
    remainingBytes = scanIntervalBytes - bytes;
  }

  private Scan scan() throws IOException {
    Queue<CacheFile> files =
        new PriorityQueue<>(Comparator.comparingLong(CacheFile::usedMillis).reversed());
    long total = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, "*" + suffix)) {
      for (Path file : all) {
        try {
          BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
          files.add(
              new CacheFile(file, attributes.size(), attributes.lastModifiedTime().toMillis()));
          total += attributes.size();
          if (files.size() > MAX_CANDIDATES) {
            files.remove();
          }
        } catch (NoSuchFileException e) {
          // Evicted by another process.
        }
      }
    }
    return new Scan(total, new ArrayList<>(files));
  }

  /// Returns how many of the bytes remain to be freed.
  private static long delete(List<CacheFile> files, long bytes) throws IOException {
    long remainingBytes = bytes;
    files.sort(Comparator.comparingLong(CacheFile::usedMillis));
    for (CacheFile file : files) {
      if (remainingBytes <= 0) {
        break;
      }
      Files.deleteIfExists(file.file());
      remainingBytes -= file.bytes();
    }
    return remainingBytes;
  }
}
