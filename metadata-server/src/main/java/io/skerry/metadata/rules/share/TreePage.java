package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Consecutive entries of a directory tree, in preorder by name, without its root.
///
/// @param cursor relative path of the last entry; empty if no entries follow
/// @param unreadable the number of directories that the caller may not list, which were skipped
public record TreePage(List<Dentry> entries, List<Name> cursor, int unreadable) {
  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /// Entries read at once. The rest of them is read again after each subdirectory.
  private static final int SCAN = 16;

  /// A directory on the traversal stack, and its last entry that was visited.
  private record Level(Inode directory, Optional<Name> last) {}

  /// Reads up to `limit` entries that follow the `cursor` of the previous page.
  public static TreePage read(
      StateReader state, Caller caller, Inode root, List<Name> cursor, int limit) {
    Deque<Level> levels = new ArrayDeque<>();
    Optional<Inode> next = Optional.of(root);
    for (int i = 0; i <= cursor.size(); i++) {
      Optional<Name> name = i < cursor.size() ? Optional.of(cursor.get(i)) : Optional.empty();
      next = next.filter(it -> it.isDirectory() && Permissions.grants(state, caller, it, LIST));
      next.ifPresent(it -> levels.addLast(new Level(it, name)));
      next =
          next.flatMap(it -> name.flatMap(n -> state.get(Dentry.key(it.namespace(), it.id(), n))))
              .flatMap(it -> state.get(it.childKey()));
    }
    List<Dentry> entries = new ArrayList<>();
    int unreadable = cursor.isEmpty() && root.isDirectory() && levels.isEmpty() ? 1 : 0;
    while (!levels.isEmpty() && entries.size() < limit) {
      Level level = levels.removeLast();
      Inode directory = level.directory();
      List<Dentry> rows =
          state.scan(
              Dentry.after(directory.namespace(), directory.id(), level.last()),
              Math.min(SCAN, limit - entries.size()));
      for (Dentry row : rows) {
        entries.add(row);
        if (row.type() == FileType.DIRECTORY) {
          break;
        }
      }
      if (!rows.isEmpty()) {
        Dentry last = entries.getLast();
        levels.addLast(new Level(directory, Optional.of(last.name())));
        if (last.type() == FileType.DIRECTORY) {
          Inode child = state.get(last.childKey()).orElseThrow();
          if (Permissions.grants(state, caller, child, LIST)) {
            levels.addLast(new Level(child, Optional.empty()));
          } else {
            unreadable++;
          }
        }
      }
    }
    return new TreePage(
        entries, levels.stream().flatMap(it -> it.last().stream()).toList(), unreadable);
  }
}
