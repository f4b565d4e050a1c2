package io.skerry.sync.internal.cluster;

import io.skerry.client.FileStatus;
import io.skerry.sync.internal.endpoint.Entry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// What an endpoint has recently seen, by path. Bounded and thread-safe. The values may be
/// outdated, so they only serve as conditions that the server checks.
final class Observations {
  private static final int MAX_FILES = 16_384;
  private static final int MAX_DIRECTORIES = 262_144;

  private final Map<String, Observed> files = new LinkedHashMap<>();
  private final Map<String, Long> directories = new LinkedHashMap<>();

  private final Map<String, Boolean> readable = new LinkedHashMap<>();

  private record Observed(FileStatus status, Entry entry) {}

  synchronized void addFile(String path, FileStatus status, Entry entry) {
    put(files, path, new Observed(status, entry), MAX_FILES);
  }

  synchronized void addDirectory(String path, long inode) {
    put(directories, path, inode, MAX_DIRECTORIES);
  }

  /// Removes and returns the status from which an entry was derived.
  synchronized Optional<FileStatus> take(String path, Entry expected) {
    return Optional.ofNullable(files.remove(path))
        .filter(seen -> seen.entry().matches(expected))
        .map(Observed::status);
  }

  /// Notes that the user could read a file with this owner, group, ACL and mode.
  synchronized void addReadable(String permissions) {
    put(readable, permissions, true, MAX_FILES);
  }

  synchronized boolean isReadable(String permissions) {
    return readable.containsKey(permissions);
  }

  /// Returns the inode ID of a directory.
  synchronized Optional<Long> directory(String path) {
    return Optional.ofNullable(directories.get(path));
  }

  private static <V> void put(Map<String, V> map, String path, V value, int limit) {
    map.remove(path);
    map.put(path, value);
    if (map.size() > limit) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
