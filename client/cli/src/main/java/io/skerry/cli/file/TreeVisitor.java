package io.skerry.cli.file;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.TreeEntry;
import java.io.IOException;
import java.util.Iterator;

/// Traverses a remote tree in pre-order.
///
/// @param command receives errors for directories that cannot be listed
/// @param maxDepth maximum number of levels below the start
record TreeVisitor(PathCommand command, int maxDepth, Visitor visitor) {
  /// Callback for each entry.
  interface Visitor {
    void visit(FileStatus status, int depth) throws IOException;
  }

  /// Visits `start` and its descendants without following symbolic links. Listings are prefetched,
  /// so the visitor must not modify the tree.
  void walk(FileSystem files, FileStatus start) throws IOException {
    visitor.visit(start, 0);
    if (start.isDirectory() && maxDepth > 0) {
      visit(files.walk(start.path(), maxDepth, /* withLocations= */ false), 1);
    }
  }

  private void visit(Iterator<TreeEntry> entries, int depth) throws IOException {
    while (entries.hasNext()) {
      TreeEntry entry = entries.next();
      visitor.visit(entry.status(), depth);
      if (entry.status().isDirectory() && depth < maxDepth) {
        command.runEntry(() -> visit(entry.entries(), depth + 1));
      }
    }
  }
}
