package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.ShareLinkPaths;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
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
  private final PathWalk walk;
  private final boolean followRoutes;
  private final Caller caller;
  private final Deque<Level> levels = new ArrayDeque<>();
  private final Optional<Inode> start;
  private long inaccessible;

  /// A directory on the traversal stack.
  private final class Level {
    final Inode directory;

    /// Whether only the entries that lead to a share or to the scope are visible.
    final boolean routeOnly;

    final Deque<Dentry> page = new ArrayDeque<>();
    Optional<Name> last = Optional.empty();

    /// Whether no entries follow those in the page.
    boolean complete;

    Level(Inode directory, boolean routeOnly) {
      this.directory = directory;
      this.routeOnly = routeOnly;
    }

    Optional<Dentry> next() {
      if (page.isEmpty() && !complete) {
        page.addAll(
            routeOnly
                ? walk.routeEntries(directory).stream()
                    .filter(it -> last.isEmpty() || it.name().compareTo(last.get()) > 0)
                    .toList()
                : state.scan(Dentry.after(directory.namespace(), directory.id(), last), PAGE));
        complete = routeOnly || page.size() < PAGE;
      }
      Optional<Dentry> next = Optional.ofNullable(page.poll());
      next.ifPresent(entry -> last = Optional.of(entry.name()));
      return next;
    }

    Optional<Dentry> seek(Name name) {
      last = Optional.of(name);
      return routeOnly
          ? walk.routeEntries(directory).stream().filter(it -> it.name().equals(name)).findFirst()
          : state.get(Dentry.key(directory.namespace(), directory.id(), name));
    }
  }

  /// @param cursor an earlier [#cursor], or empty to start at the top. If a component was deleted,
  ///   the traversal resumes at the next name
  TreeTraversal(StateReader state, Caller caller, FileTarget tree, List<Name> cursor)
      throws RejectedException {
    this(state, caller, tree, cursor, /* followRoutes= */ false);
  }

  /// @param followRoutes whether to continue, as listings do, through directories that only lead to
  ///   the caller's shares or scope
  TreeTraversal(
      StateReader state, Caller caller, FileTarget tree, List<Name> cursor, boolean followRoutes)
      throws RejectedException {
    this.state = state;
    this.permissions = new HistoryPermissions(state, caller);
    this.walk = new PathWalk(state, caller);
    this.followRoutes = followRoutes;
    this.caller = caller;
    Inode top = walk.lookUp(tree, followRoutes ? NamespaceRole.NONE : NamespaceRole.READER);
    if (top.isDirectory() && !(followRoutes && walk.isRouteOnly(top))) {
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
    return nextEntry().map(this::child);
  }

  /// Like [#next], but reads the inodes of directories only.
  Optional<Dentry> nextEntry() {
    while (!levels.isEmpty()) {
      Optional<Dentry> next = levels.getLast().next();
      if (next.isPresent()) {
        if (caller.link().isPresent() && ShareLinkPaths.hides(state, caller, child(next.get()))) {
          continue;
        }
        if (next.get().type() == FileType.DIRECTORY && !enter(child(next.get()))) {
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

  Inode child(Dentry entry) {
    return state.get(entry.childKey()).orElseThrow();
  }

  private Optional<Inode> resume(Inode top, List<Name> cursor) {
    Optional<Inode> current = Optional.of(top);
    for (Name name : cursor) {
      if (current.isEmpty() || !enter(current.get())) {
        return Optional.empty();
      }
      current = levels.getLast().seek(name).map(this::child);
    }
    current.ifPresent(this::enter);
    return current;
  }

  /// Descends into a directory if the caller may list it, and returns whether so.
  private boolean enter(Inode inode) {
    if (!inode.isDirectory() || ShareLinkPaths.hides(state, caller, inode)) {
      return false;
    }
    boolean listable = permissions.isAllowed(inode, LIST);
    boolean routeOnly = followRoutes && isRouteOnly(inode, listable);
    if (listable || routeOnly) {
      if (levels.size() >= MAX_PAGES) {
        levels.getLast().page.clear();
        levels.getLast().complete = false;
      }
      levels.addLast(new Level(inode, routeOnly));
    }
    return listable || routeOnly;
  }

  /// The caller's role in a fully listed directory continues into the listable ones in it. Anywhere
  /// else, the mode alone does not show what is visible.
  private boolean isRouteOnly(Inode directory, boolean listable) {
    boolean hasRole = !levels.isEmpty() && !levels.getLast().routeOnly;
    try {
      return (!hasRole || (!listable && walk.isOnRoute(directory))) && walk.isRouteOnly(directory);
    } catch (RejectedException e) {
      return true; // the role is unknown, so nothing but routes may be shown
    }
  }
}
