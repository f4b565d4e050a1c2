package io.skerry.sync.internal.state;

import io.skerry.sync.internal.state.LostChange.Ancestor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Groups the history since a recovery point by path. Not thread-safe.
///
/// It omits an entry that was [moved away][SyncState#recordMovedAway], and the versions that led to
/// it by edits and renames. The device cannot repeat that move, and repeating only the deletion or
/// replacement would remove the last copy.
final class Ancestry {
  private final Map<String, List<Ancestor>> versions = new HashMap<>();

  /// The paths that each remote ID has had.
  private final Map<Long, Set<String>> paths = new HashMap<>();

  /// By remote ID, the path from which an entry was moved away, unless it was seen again.
  private final Map<Long, String> movedAway = new HashMap<>();

  private final Set<String> gaps = new HashSet<>();

  /// Adds the next row of the history.
  void add(String path, Ancestor version) {
    if (version.entries().remote().isUnbound()) {
      // It lost a conflict, or ended before the device reached that primary and learned its ID.
      gaps.add(path);
      versions.remove(path);
      return;
    }
    long id = version.entries().remote().id();
    paths.computeIfAbsent(id, key -> new HashSet<>()).add(path);
    if (version.endSeenFrom() == SyncState.NO_SEQUENCE) {
      movedAway.put(id, path);
      return;
    }
    versions.computeIfAbsent(path, key -> new ArrayList<>()).add(version);
    if (!path.equals(movedAway.get(id))) {
      movedAway.remove(id);
    }
  }

  /// Records that the base has an entry with this remote ID.
  void addCurrent(long id) {
    movedAway.remove(id);
  }

  /// Must run after everything has been added.
  void omitMovedAway() {
    Deque<Long> ids = new ArrayDeque<>(movedAway.keySet());
    while (!ids.isEmpty()) {
      for (String path : paths.getOrDefault(ids.pop(), Set.of())) {
        gaps.add(path);
        take(path).forEach(it -> ids.add(it.entries().remote().id()));
      }
    }
  }

  /// Removes and returns the versions of a path, oldest first.
  List<Ancestor> take(String path) {
    List<Ancestor> found = versions.remove(path);
    return found == null ? List.of() : found;
  }

  /// Returns the versions of the deleted paths, after those of the base have been [taken][#take]. A
  /// path can also leave the base because it is excluded or in doubt.
  Map<String, List<Ancestor>> deleted() {
    versions.values().removeIf(it -> !it.get(it.size() - 1).deleted());
    return versions;
  }

  /// Returns whether versions of a path are omitted, so that its later ones do not succeed them.
  boolean hasGap(String path) {
    return gaps.contains(path);
  }
}
