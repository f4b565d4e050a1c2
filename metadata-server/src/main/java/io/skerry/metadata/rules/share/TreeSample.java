package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;

/// Reads the beginning of a directory tree, breadth first and regardless of permissions.
final class TreeSample {
  private TreeSample() {}

  /// Returns the root and its descendants, at most `limit` inodes.
  static List<Inode> read(StateReader state, Inode root, int limit) {
    List<Inode> found = new ArrayList<>(List.of(root));
    for (int i = 0; i < found.size() && found.size() < limit; i++) {
      Inode next = found.get(i);
      if (next.children() > 0) {
        for (Dentry entry :
            state.scan(Dentry.of(next.namespace(), next.id()), limit - found.size())) {
          found.add(state.get(entry.childKey()).orElseThrow());
        }
      }
    }
    return found;
  }
}
