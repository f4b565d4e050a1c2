package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Visits the entries of a tree in preorder by name, skipping the contents of directories that the
/// caller may not list. Serves one page of a request. Not thread-safe.
final class TreeTraversal {
  private static final int PAGE = 256;

  /// Maximum number of levels that buffer entries while a subdirectory is traversed. Deeper levels
  /// reread theirs.
  private static final int MAX_PAGES = 32;

  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  private final StateReader state;
  private final HistoryPermissions permissions;
  private final Deque<Level> levels = new ArrayDeque<>();
  private final Optional<Inode> start;
  private long inaccessible;

  /// A directory on the traversal stack.
  private static final class Level {
    final Inode directory;
    final Deque<Dentry> page = new ArrayDeque<>();
    Optional<Name> last;

    Level(Inode directory, Optional<Name> last) {
      this.directory = directory;
      this.last = last;
    }

    Optional<Dentry> next(StateReader state) {
      if (page.isEmpty()) {
        page.addAll(state.scan(Dentry.after(directory.namespace(), directory.id(), last), PAGE));
      }
      Optional<Dentry> next = Optional.ofNullable(page.poll());
      next.ifPresent(entry -> last = Optional.of(entry.name()));
      return next;
    }
  }

  /// @param cursor an earlier [#cursor], or empty to start at the top. If a component was deleted,
  ///   the traversal resumes at the next name
  TreeTraversal(StateReader state, Caller caller, FileTarget tree, List<Name> cursor)
      throws RejectedException {
    this.state = state;
    this.permissions = new HistoryPermissions(state, caller);
    Inode top = new PathWalk(state, caller).lookUp(tree);
    if (top.isDirectory()) {
      Permissions.require(state, caller, top, LIST);
    }
    this.start = resume(top, cursor);
  }

  /// Returns the entry that the initial cursor names, if it still exists.
  Optional<Inode> start() {
    return start;
  }

  /// Advances to the next entry. Empty at the end of the tree.
  Optional<Inode> next() {
    while (!levels.isEmpty()) {
      Optional<Inode> next = levels.getLast().next(state).map(this::child);
      if (next.isPresent()) {
        if (next.get().isDirectory() && !enter(next.get())) {
          inaccessible++;
        }
        return next;
      }
      levels.removeLast();
    }
    return Optional.empty();
  }

  /// Returns the path of the current entry, relative to the top. Empty at the top and at the end.
  List<Name> cursor() {
    return levels.stream().flatMap(level -> level.last.stream()).toList();
  }

  /// Returns how many of the directories that [#next] returned the caller may not list.
  long inaccessible() {
    return inaccessible;
  }

  boolean canRead(Inode file) {
    return permissions.isAllowed(file, Permissions.READ);
  }

  private Optional<Inode> resume(Inode top, List<Name> cursor) {
    Optional<Inode> current = Optional.of(top);
    for (Name name : cursor) {
      if (current.filter(this::canList).isEmpty()) {
        return Optional.empty();
      }
      Inode directory = current.get();
      descend(new Level(directory, Optional.of(name)));
      current = state.get(Dentry.key(directory.namespace(), directory.id(), name)).map(this::child);
    }
    current.ifPresent(this::enter);
    return current;
  }

  /// Descends into a directory if the caller may list it, and returns whether so.
  private boolean enter(Inode inode) {
    boolean allowed = canList(inode);
    if (allowed) {
      descend(new Level(inode, Optional.empty()));
    }
    return allowed;
  }

  private void descend(Level level) {
    if (levels.size() >= MAX_PAGES) {
      levels.getLast().page.clear();
    }
    levels.addLast(level);
  }

  private Inode child(Dentry entry) {
    return state.get(entry.childKey()).orElseThrow();
  }

  private boolean canList(Inode inode) {
    return inode.isDirectory() && permissions.isAllowed(inode, LIST);
  }
}
