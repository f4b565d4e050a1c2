package io.skerry.sync.internal.engine.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.RollbackGuard;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.LostChange;
import io.skerry.sync.internal.state.LostChange.Ancestor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/// Records which of the versions that a failover lost have been applied again or superseded. A
/// device that still holds such a version, or a failback, then treats it as outdated, and not as a
/// conflict or a new file. Thread-safe.
///
/// The log is an annotation of the closest remaining directory: the ID of the failover, and a hash
/// of the name, size and time of each version. Without a record, a version is kept. A superseded
/// version's record has the former primary's sequence from which its end was seen. It does not
/// apply to a later observation, because a rename may have brought the version back.
public final class ReplayLog {
  private static final int MAX_VERSIONS = 4_000;

  private final Annotations annotations;
  private final Map<String, Page> cache = new ConcurrentHashMap<>();

  /// See `Relocatable.annotation`.
  public interface Annotations {
    byte[] read(String directory) throws IOException;
  }

  /// @param keys for each version, the last sequence of an observation to which the record applies
  private record Page(long failover, Map<Long, Long> keys) {}

  private record Location(long failover, String directory) {}

  /// Creates a log that reads each directory once.
  public ReplayLog(Annotations annotations) {
    this.annotations = annotations;
  }

  /// Returns whether the former primary's last version of a path is recorded, and is identified by
  /// its size and time.
  ///
  /// @param failovers selects the failovers by their ID, which is the time in epoch milliseconds
  public boolean contains(String path, Entry version, LongPredicate failovers) throws IOException {
    return !version.hasCoarseTime()
        && contains(
            path, directory -> key(directory, path, version, false), failovers, Long.MAX_VALUE);
  }

  /// Returns whether the held version of a change, or its deletion, is recorded.
  boolean contains(LostChange change) throws IOException {
    return contains(
        change.path(),
        directory -> key(directory, change),
        id -> id == change.failover().id(),
        change.seenBy());
  }

  /// Returns whether an ancestor of a change was the version that another device held.
  boolean wasApplied(LostChange change, Entry ancestor) throws IOException {
    return contains(
        change.path(),
        directory -> key(directory, change.path(), ancestor, false),
        id -> id == change.failover().id(),
        Long.MAX_VALUE);
  }

  private boolean contains(
      String path, ToLongFunction<String> key, LongPredicate failovers, long seenBy)
      throws IOException {
    for (String at = path; !at.isEmpty(); ) {
      at = TreePath.parent(at);
      Page page = cache.get(at);
      if (page == null) {
        page = read(at);
        cache.put(at, page);
      }
      if (failovers.test(page.failover())
          && page.keys().getOrDefault(key.applyAsLong(at), -1L) >= seenBy) {
        return true;
      }
    }
    return false;
  }

  /// Records all versions of the changes, as far as the user may write their directories.
  ///
  /// @param check throws if the cluster has lost the repeated changes too
  void add(PairContext pair, List<LostChange> changes, Database.Work check) throws IOException {
    check.run();
    Map<Location, Map<Long, Long>> added = new HashMap<>();
    for (LostChange change : changes) {
      String path = change.path();
      String at = TreePath.parent(path);
      while (!at.isEmpty() && !pair.state().base(at).remote().isDirectory()) {
        at = TreePath.parent(at);
      }
      Map<Long, Long> keys =
          added.computeIfAbsent(new Location(change.failover().id(), at), key -> new HashMap<>());
      keys.put(key(at, change), Long.MAX_VALUE);
      for (Ancestor ancestor : change.ancestors()) {
        Entry version = ancestor.entries().remote();
        keys.merge(key(at, path, version, false), ancestor.endSeenFrom(), Math::max);
        keys.merge(key(at, path, version, ancestor.deleted()), ancestor.endSeenFrom(), Math::max);
      }
    }
    pair.parallel()
        .forEach(
            List.copyOf(added.entrySet()),
            PairContext.NETWORK_THREADS,
            it -> write(pair, it.getKey(), it.getValue()));
    try {
      check.run();
    } catch (RollbackGuard.RolledBackException e) {
      for (Location location : added.keySet()) {
        annotate(pair, location.directory(), new byte[0]);
      }
      throw e;
    }
  }

  private static long key(String directory, LostChange change) {
    boolean deleted = change.held().remote().isAbsent();
    return key(directory, change.path(), change.versions().get(0).remote(), deleted);
  }

  /// The content is left out, because users who cannot read the file could test guesses of it.
  private static long key(String directory, String path, Entry version, boolean deleted) {
    String name = directory.isEmpty() ? path : path.substring(directory.length() + 1);
    String numbers = version.size() + " " + version.attributes().mtime() + " " + deleted;
    String text = String.join("\0", name, version.type().name(), version.detail(), numbers);
    return Digest.of(text.getBytes(UTF_8)).first();
  }

  private Page read(String directory) throws IOException {
    ByteBuffer value = ByteBuffer.wrap(annotations.read(directory));
    Page page =
        new Page(value.remaining() < Long.BYTES ? 0 : value.getLong(), new LinkedHashMap<>());
    while (value.remaining() >= 2 * Long.BYTES) {
      page.keys().put(value.getLong(), value.getLong());
    }
    return page;
  }

  private void write(PairContext pair, Location location, Map<Long, Long> added)
      throws IOException {
    Page page = read(location.directory());
    Map<Long, Long> known = page.failover() == location.failover() ? page.keys() : Map.of();
    Map<Long, Long> keys = new LinkedHashMap<>(known);
    added.forEach((key, last) -> keys.merge(key, last, Math::max));
    if (!keys.equals(known)) {
      int count = Math.min(keys.size(), MAX_VERSIONS);
      ByteBuffer value =
          ByteBuffer.allocate(Long.BYTES * (1 + 2 * count)).putLong(location.failover());
      keys.entrySet().stream()
          .limit(count)
          .forEach(it -> value.putLong(it.getKey()).putLong(it.getValue()));
      annotate(pair, location.directory(), value.array());
    }
  }

  private static void annotate(PairContext pair, String directory, byte[] value)
      throws IOException {
    try {
      pair.remote().relocatable().orElseThrow().setAnnotation(directory, value);
    } catch (IOException e) {
      pair.describe(directory, e);
    }
  }
}
