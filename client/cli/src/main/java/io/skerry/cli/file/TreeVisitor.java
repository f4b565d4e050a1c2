package io.skerry.cli.file;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.TreeEntry;
import java.io.IOException;
import java.util.Iterator;

/// Visits a tree in the cluster, directories before what they hold.
///
/// @param each is told of directories that cannot be listed
/// @param maxDepth levels below the start
record TreeVisitor(ForEachPath each, int maxDepth, Visitor visitor) {
  /// What to do with one entry.
  interface Visitor {
    void visit(FileStatus status, int depth) throws IOException;
  }

  /// Visits the start and everything below it; symbolic links are not followed. Directories are
  /// listed ahead of the visitor, who must change nothing.
  void read(FileSystem files, FileStatus start) throws IOException {
    visitor.visit(start, 0);
    if (start.isDirectory() && maxDepth > 0) {
      visit(files.walk(start.path(), maxDepth, /* located= */ false), 1);
    }
  }

  private void visit(Iterator<TreeEntry> entries, int depth) throws IOException {
    while (entries.hasNext()) {
      TreeEntry entry = entries.next();
      visitor.visit(entry.status(), depth);
      if (entry.status().isDirectory() && depth < maxDepth) {
        each.entry(() -> visit(entry.entries(), depth + 1));
      }
    }
  }
}
