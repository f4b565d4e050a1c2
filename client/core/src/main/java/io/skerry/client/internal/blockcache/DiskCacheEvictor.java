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

/// Keeps the files of a directory within a number of bytes, and a part of its disk free, by
/// deleting those that were used the longest ago. It looks at the directory itself, since other
/// processes may use it, too. A file counts as long as it is, with its holes. One thread.
final class DiskCacheEvictor {
  /// Looks whenever so much of what it may have has been written since the last time.
  private static final int PARTS = 16;

  /// Of the disk, which others need.
  private static final int FREE_PART = 20;

  private final Path directory;
  private final String suffix;
  private final long maxBytes;
  private final Spare spare;

  /// What may be written before the next look.
  private long left;

  /// Bytes of the disk that may still be taken; negative if others have taken too much.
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

  /// All of the disk but the part that stays free.
  static Spare ofDisk(Path directory) {
    return () -> {
      FileStore disk = Files.getFileStore(directory);
      return disk.getUsableSpace() - disk.getTotalSpace() / FREE_PART;
    };
  }

  /// Makes room, if need be, for bytes that are about to be written.
  ///
  /// @throws IOException if there is none, since others fill the disk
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
          // Another process needed the room.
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
