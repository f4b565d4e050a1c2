package io.skerry.transfer.cluster;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.repository.RepositoryPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps a copy within a cluster from turning another user's hooks and settings into files that the
/// caller owns and wrote. It examines each directory once, so an instance serves one transfer.
/// Thread-safe.
final class CopiedRepositories {
  private static final int MAX_DIRECTORIES = 16_384;

  /// No larger tree can be cloned in one step.
  private static final int MAX_CLONED_ENTRIES = 2_000;

  private final FileSystem files;
  private final MountedRepositories.User caller;
  private final Map<String, Set<String>> markers = new ConcurrentHashMap<>();

  CopiedRepositories(FileSystem files, MountedRepositories.User caller) {
    this.files = files;
    this.caller = caller;
  }

  /// Returns whether an entry runs no command either where it is or at `target`, or else is the
  /// caller's own.
  boolean admits(FileStatus source, String target) throws IOException {
    if (source.isDirectory()) {
      return true;
    }
    Download.Kind kind = source.isRegular() ? Download.Kind.FILE : Download.Kind.LINK;
    for (String path : List.of(source.path(), target)) {
      var position = new RepositoryPath(path, levels -> markers(ancestor(path, levels)));
      if (position.needsCheck(kind)
          && !isOwn(source)
          && !position.isInert(
              kind, maxBytes -> MountedRepositories.read(files, source, source.path(), maxBytes))) {
        return false;
      }
    }
    return true;
  }

  private boolean isOwn(FileStatus source) throws SkerryException {
    WriteHistory history = new WriteHistory(files);
    return history.isWrittenBy(caller.uid(), source, source.path())
        && !history.isInMovedDirectory(source.path());
  }

  /// Returns whether a tree is small enough to be cloned, and [#admits] accepts all its entries.
  boolean admitsTree(FileStatus top, String target) throws IOException {
    Deque<FileStatus> directories = new ArrayDeque<>(List.of(top));
    int entries = 0;
    try {
      while (!directories.isEmpty()) {
        for (FileStatus entry : files.list(PinnedPath.of(directories.remove()))) {
          if (++entries > MAX_CLONED_ENTRIES
              || !admits(entry, target + entry.path().substring(top.path().length()))) {
            return false;
          } else if (entry.isDirectory()) {
            directories.add(entry);
          }
        }
      }
      return true;
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static String ancestor(String path, int levels) {
    int end = path.length();
    for (int level = 0; level < levels; level++) {
      end = path.lastIndexOf('/', end - 1);
    }
    return path.substring(0, end);
  }

  private Set<String> markers(String directory) throws IOException {
    Set<String> found = markers.get(directory);
    if (found == null) {
      found = new HashSet<>();
      for (String name : RepositoryPath.MARKER_NAMES) {
        if (has(directory + '/' + name)) {
          found.add(name);
        }
      }
      if (markers.size() >= MAX_DIRECTORIES) {
        markers.clear();
      }
      markers.put(directory, found);
    }
    return found;
  }

  /// Above a share, the caller sees only the directories that lead to it, and so does Git.
  private boolean has(String path) throws SkerryException {
    try {
      return files.exists(path);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return false;
    }
  }
}
