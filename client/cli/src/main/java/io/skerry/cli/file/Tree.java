package io.skerry.cli.file;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.TreeEntry;
import java.io.IOException;
import java.util.Iterator;

/// Visits a tree in the cluster, directories before what they hold.
final class Tree {
  /// What to do with one entry.
  interface Visitor {
    void visit(FileStatus status, int depth) throws IOException;
  }

  private Tree() {}

  /// Visits the start and everything below it; symbolic links are not followed. Directories are
  /// listed ahead of the visitor, who must change nothing.
  ///
  /// @param depthMax levels below the start
  static void read(FileSystem files, FileStatus start, int depthMax, Visitor visitor)
      throws IOException {
    visitor.visit(start, 0);
    if (start.isDirectory() && depthMax > 0) {
      visit(files.walk(start.path(), depthMax, /* located= */ false), 1, depthMax, visitor);
    }
  }

  private static void visit(Iterator<TreeEntry> entries, int depth, int depthMax, Visitor visitor)
      throws IOException {
    while (entries.hasNext()) {
      TreeEntry entry = entries.next();
      visitor.visit(entry.status(), depth);
      if (entry.status().isDirectory() && depth < depthMax) {
        visit(entry.entries(), depth + 1, depthMax, visitor);
      }
    }
  }
}
