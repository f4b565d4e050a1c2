package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.state.LostChange;
import io.skerry.sync.internal.state.LostChange.Ancestor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tells the other devices which of the versions that a failover lost have been applied again or
/// superseded. A device that still holds such a version then treats it as outdated, and not as a
/// conflict or a new file. Thread-safe.
///
/// The log is an annotation of the closest remaining directory: the ID of the failover, and a hash
/// of the name, size and time of each version. Without a record, a device keeps its version.
final class ReplayLog {
  private static final int MAX_VERSIONS = 4_000;

  private final PairContext pair;
  private final Map<Location, Set<Long>> cache = new ConcurrentHashMap<>();

  private record Location(long failover, String directory) {}

  ReplayLog(PairContext pair) {
    this.pair = pair;
  }

  /// Returns whether the held version of a change is recorded.
  boolean contains(LostChange change) throws IOException {
    for (String at = change.path(); !at.isEmpty(); ) {
      at = TreePath.parent(at);
      Location location = new Location(change.failover().id(), at);
      Set<Long> keys = cache.get(location);
      if (keys == null) {
        keys = read(location);
        cache.put(location, keys);
      }
      if (keys.contains(key(at, change))) {
        return true;
      }
    }
    return false;
  }

  /// Records all versions of the changes, as far as the user may write their directories.
  void add(List<LostChange> changes) throws IOException {
    Map<Location, Set<Long>> added = new HashMap<>();
    for (LostChange change : changes) {
      String path = change.path();
      String at = TreePath.parent(path);
      while (!at.isEmpty() && !pair.state().base(at).remote().isDirectory()) {
        at = TreePath.parent(at);
      }
      Set<Long> keys =
          added.computeIfAbsent(new Location(change.failover().id(), at), key -> new HashSet<>());
      keys.add(key(at, change));
      for (Ancestor ancestor : change.ancestors()) {
        keys.add(key(at, path, ancestor.entries().remote(), false));
        keys.add(key(at, path, ancestor.entries().remote(), ancestor.deleted()));
      }
    }
    pair.parallel()
        .forEach(
            List.copyOf(added.entrySet()),
            PairContext.NETWORK_THREADS,
            it -> write(it.getKey(), it.getValue()));
  }

  /// Identifies the held version, or the deletion of the last one.
  private static long key(String directory, LostChange change) {
    return key(
        directory,
        change.path(),
        change.versions().get(0).remote(),
        change.held().remote().isAbsent());
  }

  /// The content is left out, because users who cannot read the file could test guesses of it.
  private static long key(String directory, String path, Entry version, boolean deleted) {
    String name = directory.isEmpty() ? path : path.substring(directory.length() + 1);
    String text =
        String.join(
            "\0",
            name,
            version.type().name(),
            version.detail(),
            version.size() + " " + version.attributes().mtime() + " " + deleted);
    return Digest.of(text.getBytes(UTF_8)).first();
  }

  private Set<Long> read(Location location) throws IOException {
    Set<Long> keys = new LinkedHashSet<>();
    try {
      ByteBuffer value = ByteBuffer.wrap(remote().annotation(location.directory()));
      if (value.remaining() >= Long.BYTES && value.getLong() == location.failover()) {
        while (value.remaining() >= Long.BYTES) {
          keys.add(value.getLong());
        }
      }
    } catch (IOException e) {
      pair.describe(location.directory(), e);
    }
    return keys;
  }

  private void write(Location location, Set<Long> added) throws IOException {
    Set<Long> keys = read(location);
    if (keys.addAll(added)) {
      int count = Math.min(keys.size(), MAX_VERSIONS);
      ByteBuffer value = ByteBuffer.allocate(Long.BYTES * (1 + count)).putLong(location.failover());
      keys.stream().limit(count).forEach(value::putLong);
      try {
        remote().setAnnotation(location.directory(), value.array());
      } catch (IOException e) {
        pair.describe(location.directory(), e);
      }
    }
  }

  private Relocatable remote() {
    return pair.remote().relocatable().orElseThrow();
  }
}
