package io.skerry.metadata.query.diff;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.query.diff.DiffCursor.Link;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.inode.SystemAttribute;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One side of a diff: a snapshot or the live tree. Caches rows for one page. Not thread-safe.
final class TreeState {
  /// Directories with longer paths are treated as not listable. Users can create them by renames.
  private static final int MAX_PATH_CHARS = 16 * 1024;

  private final HistoryPermissions permissions;
  private final StateReader rows;
  private final int namespace;
  private final int view;
  private final boolean comparesCtime;
  private final Map<Long, Optional<Inode>> inodes = new TreeMap<>();
  private final Map<Long, Access> directories = new TreeMap<>();

  /// The path length of each listable directory.
  private final Map<Long, Integer> lengths = new TreeMap<>();

  private enum Access {
    UNREACHABLE,
    HIDDEN,
    /// The caller may list the directory and all its ancestors.
    LISTABLE
  }

  /// @param snapshot empty for the live tree
  /// @param older the older side of the diff
  TreeState(StateReader live, Caller caller, Snapshot older, Optional<Snapshot> snapshot) {
    int namespace = older.namespace();
    // A transfer of files changes their history too, so that only the ctime reveals it.
    this.comparesCtime = older.generation() <= live.counter(Counter.Kind.REASSIGNED, namespace);
    this.permissions = new HistoryPermissions(live, caller);
    this.rows = snapshot.isPresent() ? new GenerationReader(live, snapshot.get()) : live;
    this.namespace = namespace;
    this.view = snapshot.map(Snapshot::view).orElse(InodeId.LIVE_VIEW);
  }

  /// Returns an inode that has links, although they may be in a deleted tree.
  Optional<Inode> inode(long id) {
    return inodes.computeIfAbsent(
        id, _ -> rows.get(Inode.key(namespace, new InodeId(id))).filter(it -> it.links() > 0));
  }

  boolean isReachable(long directory) {
    return access(directory) != Access.UNREACHABLE;
  }

  boolean isListable(long directory) {
    return access(directory) == Access.LISTABLE;
  }

  /// Returns whether the inode has exactly one link, and a path leads to it.
  boolean hasSinglePath(long id) {
    return inode(id)
        .filter(it -> (it.isDirectory() || it.links() == 1) && isReachable(it.parent()))
        .isPresent();
  }

  /// Returns whether a file has no path. A file with several links is assumed to have one.
  boolean lacks(long file) {
    return inode(file).filter(it -> it.links() > 1 || isReachable(it.parent())).isEmpty();
  }

  /// Returns the inode number that a reachable entry refers to, or 0.
  long lookup(Link link) {
    return isReachable(link.directory())
        ? rows.get(Dentry.key(namespace, new InodeId(link.directory()), new Name(link.name())))
            .map(entry -> entry.child().value())
            .orElse(0L)
        : 0;
  }

  Optional<Dentry> entryAfter(Link position) {
    Optional<Name> last = Optional.of(position.name()).filter(it -> !it.isEmpty()).map(Name::new);
    return rows.scan(Dentry.after(namespace, new InodeId(position.directory()), last), 1).stream()
        .findFirst();
  }

  Optional<Link> linkAfter(long id, Link position) {
    Optional<Inode> inode = inode(id);
    if (position.equals(Link.START)) {
      return inode.map(it -> new Link(it.parent(), it.extras().name()));
    }
    if (inode.isEmpty() || inode.get().isDirectory() || inode.get().links() == 1) {
      return Optional.empty();
    }
    InodeId file = inode.get().id();
    RowRange<LinkName> range = LinkName.of(namespace, file);
    if (!position.equals(Link.AFTER_PRIMARY)) {
      InodeId parent = new InodeId(position.directory());
      range = range.after(new LinkName(namespace, file, parent, new Name(position.name())).key());
    }
    return rows.scan(range, 1).stream()
        .findFirst()
        .map(it -> new Link(it.parent().value(), it.name().value()));
  }

  /// Returns the path of an entry if the caller could find it by listing directories.
  Optional<String> path(Link link) {
    if (!isListable(link.directory())) {
      return Optional.empty();
    }
    Deque<String> names = new ArrayDeque<>(List.of(link.name()));
    Inode directory = inode(link.directory()).orElseThrow();
    while (!directory.id().equals(InodeId.ROOT)) {
      names.push(directory.extras().name());
      directory = inode(directory.parent()).orElseThrow();
    }
    return Optional.of("/" + String.join("/", names));
  }

  /// Returns the attributes that users can set, for comparison.
  List<Object> attributes(Inode inode) {
    InodeExtras extras = inode.extras();
    return List.of(
        inode.ownership(),
        SystemAttribute.settings(inode),
        inode.sharing().withSaves(List.of()),
        inode.times().atimeNanos(),
        inode.times().mtimeNanos(),
        comparesCtime ? inode.times().ctimeNanos() : 0,
        Acls.entries(rows, namespace, extras.acl()),
        Acls.entries(rows, namespace, extras.defaultAcl()),
        extras.attributeBytes() == 0
            ? List.of()
            : rows.scanAll(ExtendedAttribute.of(namespace, inode.id())));
  }

  /// Walks up to the first cached ancestor, then caches the result for each directory below it.
  private Access access(long directory) {
    Deque<Inode> ancestors = new ArrayDeque<>();
    long current = directory;
    Access access = directories.get(current);
    while (access == null) {
      Optional<Inode> next = inode(current);
      if (next.isEmpty()) {
        access = Access.UNREACHABLE;
      } else {
        ancestors.push(next.get());
        current = next.get().parent();
        access = next.get().id().equals(InodeId.ROOT) ? Access.LISTABLE : directories.get(current);
      }
    }
    for (Inode ancestor : ancestors) {
      if (access == Access.LISTABLE) {
        int length =
            lengths.getOrDefault(ancestor.parent(), -1) + 1 + ancestor.extras().name().length();
        lengths.put(ancestor.id().value(), length);
        access = length <= MAX_PATH_CHARS && mayList(ancestor) ? access : Access.HIDDEN;
      }
      directories.put(ancestor.id().value(), access);
    }
    return access;
  }

  private boolean mayList(Inode directory) {
    return permissions.isAllowed(
        directory.withId(directory.id().inView(view)), Permissions.READ | Permissions.EXECUTE);
  }
}
