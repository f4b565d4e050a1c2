package io.skerry.cli.file;

import io.skerry.client.TrashedFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reconstructs from the trash a tree that was deleted one entry at a time.
final class RemovedTree {
  private final Map<Long, List<TrashedFile>> byParent = new HashMap<>();
  private final Deque<TrashedFile> queue = new ArrayDeque<>();
  private final Set<String> selectedPaths = new HashSet<>();

  private RemovedTree() {}

  /// Returns the entries to restore, parents before children. If several have the same path,
  /// selects the newest.
  ///
  /// @param found the trash entries at or below `path`, newest first
  /// @param path the root of the tree; if it is itself in the trash, only that inode's descendants
  ///   are selected
  static List<TrashedFile> of(List<TrashedFile> found, String path) {
    RemovedTree tree = new RemovedTree();
    for (TrashedFile file : found) {
      tree.byParent.computeIfAbsent(file.parent(), any -> new ArrayList<>()).add(file);
    }
    found.stream()
        .filter(file -> file.path().equals(path))
        .findFirst()
        .ifPresentOrElse(
            tree::select,
            () -> found.stream().filter(TrashedFile::parentExists).forEach(tree::select));
    return tree.walk();
  }

  private void select(TrashedFile file) {
    if (selectedPaths.add(file.path())) {
      queue.add(file);
    }
  }

  private List<TrashedFile> walk() {
    List<TrashedFile> tree = new ArrayList<>();
    while (!queue.isEmpty()) {
      TrashedFile file = queue.remove();
      tree.add(file);
      byParent.getOrDefault(file.status().inode(), List.of()).forEach(this::select);
    }
    return tree;
  }
}
