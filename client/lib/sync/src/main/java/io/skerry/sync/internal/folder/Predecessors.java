package io.skerry.sync.internal.folder;

import io.skerry.disk.Descriptor;
import io.skerry.disk.EventQueue.Change;
import io.skerry.sync.internal.endpoint.Predecessor;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Derives the [Predecessor] of a file from the order of its events, until a pass has acknowledged
/// them. Not thread-safe.
final class Predecessors {
  private static final int MAX_DELETIONS = 100_000;

  private final FolderTree tree;
  private final Map<String, Observation> byPath = new HashMap<>();

  /// @param replaced whether another file has taken the name since
  /// @param generation that of the last event's hint
  private record Observation(Predecessor fate, boolean replaced, long generation) {}

  Predecessors(FolderTree tree) {
    this.tree = tree;
  }

  void observe(String path, Change change, long generation) {
    Observation old = byPath.get(path);
    if (change == Change.FILE_ARRIVED && old != null) {
      byPath.put(path, new Observation(old.fate(), true, generation));
    } else if (change == Change.FILE_ATTRIBUTES && old == null && isOwnerOnlyOrGone(path)) {
      byPath.put(path, new Observation(Predecessor.CLOSED, false, generation));
    } else if (change == Change.FILE_DELETED && old == null && byPath.size() < MAX_DELETIONS) {
      byPath.put(path, new Observation(Predecessor.DELETED, false, generation));
    }
  }

  /// An editor may have moved the file aside since the event.
  private boolean isOwnerOnlyOrGone(String path) {
    try (Descriptor parent = tree.openParent(path)) {
      return Modes.isOwnerOnly(parent.status(TreePath.name(path)).mode() & 0777);
    } catch (IOException e) {
      return true;
    }
  }

  Predecessor of(String path) {
    Observation found = byPath.get(path);
    return found != null && found.replaced() ? found.fate() : Predecessor.UNKNOWN;
  }

  void acknowledge(long generation) {
    byPath.values().removeIf(it -> it.generation() <= generation);
  }
}
