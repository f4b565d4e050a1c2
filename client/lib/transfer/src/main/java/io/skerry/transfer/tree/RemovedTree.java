package io.skerry.transfer.tree;

import io.skerry.client.TrashedFile;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// Reconstructs from the trash a tree that was deleted one entry at a time.
final class RemovedTree {
  private RemovedTree() {}

  /// Returns the IDs of the entries to restore. If several have the same path, selects the newest.
  ///
  /// @param found the trash entries at or below `path`, newest first
  /// @param path the root of the tree; if it is itself in the trash, only that inode's descendants
  ///   are selected
  static IdSet select(Stream<TrashedFile> found, String path) {
    try (RowSpool rows =
        new RowSpool(RowSpool.DEFAULT_MEMORY_BYTES, Comparator.comparing(row -> row.get(0)))) {
      found.forEachOrdered(file ->
          rows.add(
              List.of(
                  file.path(),
                  Long.toString(file.id()),
                  Long.toString(file.status().inode()),
                  Long.toString(file.parent()),
                  Boolean.toString(file.parentExists()))));
      return selectSorted(rows.read(), path);
    }
  }

  /// In path order, parents precede their children and entries with the same path are adjacent.
  private static IdSet selectSorted(Iterator<List<String>> rows, String root) {
    IdSet ids = new IdSet();
    IdSet inodes = new IdSet();
    boolean rootRemoved = false;
    String lastSelected = "";
    while (rows.hasNext()) {
      List<String> row = rows.next();
      String path = row.get(0);
      boolean parentSelected = inodes.contains(Long.parseLong(row.get(3)));
      boolean parentExists = Boolean.parseBoolean(row.get(4));
      rootRemoved |= path.equals(root);
      if (!path.equals(lastSelected)
          && (parentSelected || (rootRemoved ? path.equals(root) : parentExists))) {
        ids.add(Long.parseLong(row.get(1)));
        inodes.add(Long.parseLong(row.get(2)));
        lastSelected = path;
      }
    }
    return ids;
  }
}
