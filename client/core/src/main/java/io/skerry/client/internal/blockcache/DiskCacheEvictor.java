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
  private static final int PARTS = 16;

  /// The fraction of the disk to leave free.
  private static final int FREE_PART = 20;

  private final Path directory;
  private final String suffix;
  private final long maxBytes;
  private final Spare spare;

  /// Bytes that may be written before the next scan.
  private long left;

  /// Reports the free bytes above the reserve; negative if the reserve is not met.
  @FunctionalInterface
  interface Spare {
    long bytes() throws IOException;
  }

  private record Kept(Path file, long bytes, long usedMillis) {}

  DiskCacheEvictor(Path directory, String suffix, long maxBytes, Spare spare) {
    this.directory = directory;
    this.suffix = suffix;
    this.maxBytes = maxBytes;
    this.spare = spare;
  }

  /// Returns the available space of the disk that contains `directory`.
  static Spare ofDisk(Path directory) {
    return () -> {
      FileStore disk = Files.getFileStore(directory);
      return disk.getUsableSpace() - disk.getTotalSpace() / FREE_PART;
    };
  }

  /// Reserves space for a write, evicting files if necessary.
  ///
  /// @throws IOException if other data leaves too little space on the disk
  void before(long bytes) throws IOException {
    left -= bytes;
    if (left >= 0) {
      return;
    }
    left = 0;
    List<Kept> files = files();
    long total = files.stream().mapToLong(Kept::bytes).sum();
    long limit = Math.min(maxBytes, total + spare.bytes());
    long part = limit / PARTS;
    if (total > limit - 2 * part) {
      delete(files, total - (limit - 3 * part));
    }
    if (part < bytes) {
      throw new IOException("the disk is nearly full");
    }
    left = part - bytes;
  }

  private List<Kept> files() throws IOException {
    List<Kept> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, "*" + suffix)) {
      for (Path file : all) {
        try {
          BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
          files.add(new Kept(file, found.size(), found.lastModifiedTime().toMillis()));
        } catch (NoSuchFileException e) {
          // Evicted by another process.
        }
      }
    }
    return files;
  }

  private static void delete(List<Kept> files, long bytes) throws IOException {
    long left = bytes;
    files.sort(Comparator.comparingLong(Kept::usedMillis));
    for (Kept file : files) {
      if (left <= 0) {
        return;
      }
      Files.deleteIfExists(file.file());
      left -= file.bytes();
    }
  }
}
