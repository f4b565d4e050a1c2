package io.skerry.sync.namespace;

import io.skerry.client.SnapshotDiff;
import io.skerry.client.SnapshotDiff.Change;
import io.skerry.proto.types.FileType;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What one side of a link has changed since a snapshot. Translates relative paths across its
/// directory renames. Immutable.
final class TreeChanges {
  static final TreeChanges NONE = new TreeChanges(List.of(), false);

  private final List<Change> changes;
  private final boolean incomplete;
  private final Map<String, String> renamedTo = new HashMap<>();
  private final Map<String, String> renamedFrom = new HashMap<>();
  private final Map<String, String> renamedFiles = new HashMap<>();
  private final Set<String> createdDirectories = new HashSet<>();

  /// The later paths that have changes at or below them, other than their own rename.
  private final Set<String> changedTrees = new HashSet<>();

  /// @param changes with relative paths
  private TreeChanges(List<Change> changes, boolean incomplete) {
    this.incomplete = incomplete;
    this.changes = changes;
    for (Change change : changes) {
      boolean renamed = change.kind() == SnapshotDiff.Kind.RENAMED;
      if (change.type() == FileType.DIRECTORY && renamed) {
        renamedTo.put(change.from().orElseThrow(), change.path());
        renamedFrom.put(change.path(), change.from().orElseThrow());
      } else if (renamed) {
        renamedFiles.put(change.from().orElseThrow(), change.path());
      } else if (change.type() == FileType.DIRECTORY
          && change.kind() == SnapshotDiff.Kind.CREATED) {
        createdDirectories.add(change.path());
      }
      if (change.kind() != SnapshotDiff.Kind.DELETED) {
        TreePath.addWithAncestors(
            renamed ? TreePath.parent(change.path()) : change.path(), changedTrees);
      }
    }
  }

  /// @param later a snapshot; empty for the live tree
  static TreeChanges read(TreeView tree, String earlier, Optional<String> later)
      throws IOException {
    SnapshotDiff diff = tree.files().snapshots().diff(tree.namespace(), earlier, later);
    List<Change> changes = new ArrayList<>();
    diff.forEachRemaining(it ->
        changes.add(
            new Change(
                it.kind(),
                it.type(),
                tree.relative(it.path()),
                it.from().map(tree::relative),
                it.dataChanged())));
    return new TreeChanges(changes, diff.isIncomplete());
  }

  List<Change> list() {
    return changes;
  }

  /// Returns whether changes are missing because their paths are too long.
  boolean isIncomplete() {
    return incomplete;
  }

  boolean hasChangesWithin(String laterPath) {
    return changedTrees.contains(laterPath);
  }

  /// Returns what a name was called in the snapshot; empty if it is in a new directory, or is one.
  Optional<String> earlier(String path) {
    for (String at = path; !at.isEmpty(); at = TreePath.parent(at)) {
      String from = renamedFrom.get(at);
      if (from != null) {
        return Optional.of(from + path.substring(at.length()));
      } else if (createdDirectories.contains(at)) {
        return Optional.empty();
      }
    }
    return Optional.of(path);
  }

  /// Like [#later], and also follows the rename of a file.
  Optional<String> laterName(String path) {
    return Optional.ofNullable(renamedFiles.get(path)).or(() -> later(path));
  }

  /// Returns what a name of the snapshot is called now; empty if its directory was replaced.
  Optional<String> later(String path) {
    String at = path;
    while (!at.isEmpty() && !renamedTo.containsKey(at)) {
      at = TreePath.parent(at);
    }
    String moved = renamedTo.getOrDefault(at, "") + path.substring(at.length());
    return Optional.of(moved).filter(it -> earlier(it).equals(Optional.of(path)));
  }
}
