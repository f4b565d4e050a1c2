package io.skerry.transfer.local;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Finds the unfinished files of earlier transfers. An interrupted transfer moves them to a cache
/// directory; a killed one leaves them beside their targets. Thread-safe.
final class AbandonedFiles {
  private static final int REMEMBERED_DIRECTORIES = 4096;
  private static final Duration RETENTION = Duration.ofDays(1);

  private final DiskBackend disk;
  private final Path cache;

  /// The unfinished files of recently used directories, so that each is listed only once.
  private final Map<Path, List<PartialName>> listed = new LinkedHashMap<>(16, 0.75f, true);

  AbandonedFiles(DiskBackend disk, Path cache) {
    this.disk = disk;
    this.cache = cache;
  }

  /// Deletes the earlier attempts at a target, except one that can be resumed, which is renamed.
  ///
  /// @param parent the directory of the target
  /// @param fresh the name of the new attempt
  /// @return the name to use in the target's directory; the file exists if its length is not 0
  PartialName claim(Descriptor parent, Path target, PartialName fresh, boolean resume) {
    PartialName result = fresh;
    for (Path directory : List.of(Objects.requireNonNull(target.getParent()), cache)) {
      Path opened = directory.equals(target.getParent()) ? parent.location() : cache;
      for (PartialName name : list(directory, opened)) {
        Path file = opened.resolve(name.text());
        try {
          if (!name.target().equals(fresh.target()) || !isAbandoned(file)) {
            continue;
          }
          boolean sameContent = name.content().equals(fresh.content());
          if (resume
              && sameContent
              && result.length() == 0
              && name.length() > 0
              && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            PartialName resumed = fresh.withCheckpoint(name.length(), name.checksum());
            Files.move(
                file, parent.location().resolve(resumed.text()), StandardCopyOption.ATOMIC_MOVE);
            result = resumed;
          } else if (sameContent || !directory.equals(cache)) {
            Files.delete(file);
          }
        } catch (IOException e) {
          // Another transfer took the file, or it is on another device. Start from the beginning.
        }
      }
    }
    return result;
  }

  /// Returns whether a file belongs to this user and no running transfer holds its lock.
  private boolean isAbandoned(Path file) throws IOException {
    LocalEntry entry = LocalEntry.of(disk, file);
    if (entry.uid() != disk.userId(file) || PartialFile.isOpen(file)) {
      return false;
    }
    if (!entry.isRegular()) {
      return true;
    }
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
      return channel.tryLock(0, Long.MAX_VALUE, true) != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  /// Moves a file to the cache directory. Returns false if that is unusable or on another device.
  boolean moveToCache(Path file) {
    try {
      Files.createDirectories(cache);
      Files.move(
          file, cache.resolve(String.valueOf(file.getFileName())), StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized List<PartialName> list(Path directory, Path opened) {
    if (listed.size() > REMEMBERED_DIRECTORIES) {
      listed.remove(listed.keySet().iterator().next());
    }
    return listed.computeIfAbsent(directory, key -> read(opened));
  }

  private List<PartialName> read(Path directory) {
    List<PartialName> names = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Optional<PartialName> name = PartialName.parse(file);
        if (name.isPresent()
            && directory.equals(cache)
            && Files.getLastModifiedTime(file)
                .toInstant()
                .plus(RETENTION)
                .isBefore(Instant.now())) {
          Files.delete(file);
        } else {
          name.ifPresent(names::add);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // A directory that is missing or unreadable has nothing to resume.
    }
    return names;
  }
}
