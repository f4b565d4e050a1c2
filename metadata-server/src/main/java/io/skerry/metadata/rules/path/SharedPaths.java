package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PathRole;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Tells a [PathWalk] where a caller with shares (ADR 0047) or a directory scope may go. In a
/// directory that the caller cannot otherwise search, only the entries that lead to a share or to
/// the scope are visible.
///
/// A path into a share is resolved without looking at any other share. Only a request that ends
/// above the caller's shares reads their index, and no further than its answer needs.
///
/// Caches its results, and serves one request in one namespace. Not thread-safe.
final class SharedPaths {
  private final StateReader state;
  private final Caller caller;
  private final PathWalk walk;

  /// The role on the entries of a directory.
  private final Map<InodeId, PathRole> inside = new TreeMap<>();

  /// The destinations found so far, and their ancestors.
  private final Set<InodeId> routes = new TreeSet<>();

  /// The destinations that have not been examined yet, for each view that was needed.
  private final Map<Integer, Iterator<InodeId>> destinations = new TreeMap<>();

  private @Nullable Boolean scopeExists;

  SharedPaths(StateReader state, Caller caller, PathWalk walk) {
    this.state = state;
    this.caller = caller;
    this.walk = walk;
  }

  /// Returns the role on a directory itself, or on a file through its primary link.
  NamespaceRole roleAt(Inode entry) throws RejectedException {
    return above(entry).at(state, caller, entry).role();
  }

  /// Returns the role on a file that was found in a directory.
  NamespaceRole roleAt(Inode directory, Inode file) throws RejectedException {
    return inside(directory).at(state, caller, file).role();
  }

  /// Returns the role on the entries of a directory; NONE if the caller may not search it.
  NamespaceRole roleInside(Inode directory) throws RejectedException {
    return inside(directory).role();
  }

  private PathRole inside(Inode directory) throws RejectedException {
    PathRole known = inside.get(directory.id());
    return known != null ? known : descend(above(directory), directory);
  }

  private PathRole above(Inode entry) throws RejectedException {
    List<Inode> ancestors = new ArrayList<>();
    PathRole role = PathRole.start(caller);
    if (!entry.id().isLive() && !scopeExists(entry.namespace())) {
      return role.deleted(); // snapshots still contain the directory
    }
    for (Inode current = entry; !current.id().equals(InodeId.ROOT); ) {
      if (ancestors.size() == PathWalk.MAX_DEPTH) {
        throw RejectedException.invalid("Directories are nested too deeply");
      }
      PathRole known = current.parent() == 0 ? null : inside.get(new InodeId(current.parent()));
      if (known != null) {
        role = known;
        break;
      }
      current = walk.parent(current);
      ancestors.add(current);
    }
    for (Inode ancestor : ancestors.reversed()) {
      role = descend(role, ancestor);
    }
    return role;
  }

  private PathRole descend(PathRole above, Inode directory) {
    return inside.computeIfAbsent(
        directory.id(),
        id -> {
          PathRole role = above.through(state, caller, directory);
          return id.isLive() || role.userRole() == NamespaceRole.NONE || canSearch(role, directory)
              ? role
              : role.unreachable();
        });
  }

  /// Checks a directory of a snapshot. Above the scope, it must admit the credential's user.
  private boolean canSearch(PathRole role, Inode directory) {
    return role.isReachable()
        ? walk.isAllowed(directory, Permissions.EXECUTE)
        : Permissions.isAllowed(state, caller.unconfined(), directory, Permissions.EXECUTE);
  }

  private boolean scopeExists(int namespace) {
    if (scopeExists == null) {
      scopeExists = Permissions.scopeExists(state, caller, namespace);
    }
    return scopeExists;
  }

  /// Returns whether an entry is a destination that the caller can reach, or leads to one.
  ///
  /// @param ahead the names that the request continues with
  boolean isOnRoute(int namespace, InodeId entry, List<Name> ahead) {
    Optional<Inode> next = routes.contains(entry) ? Optional.empty() : linked(namespace, entry);
    for (int i = 0; next.isPresent() && !addRoute(next.get()) && i < ahead.size(); i++) {
      next =
          state
              .get(Dentry.key(namespace, next.get().id(), ahead.get(i)))
              .flatMap(it -> linked(namespace, it.child()));
    }
    if (entry.view() == InodeId.SNAPSHOT_DIRECTORY_VIEW) {
      return routes.contains(entry) || isOnRoute(namespace, InodeId.ROOT, List.of());
    }
    search(namespace, entry.view(), () -> routes.contains(entry));
    return routes.contains(entry);
  }

  /// Returns the entries of a directory that lead to a destination.
  List<Dentry> visibleEntries(Inode directory) {
    int namespace = directory.namespace();
    InodeId id = directory.id();
    if (id.view() == InodeId.SNAPSHOT_DIRECTORY_VIEW) {
      return state.scanAll(Dentry.of(namespace, id)).stream()
          .filter(it -> isOnRoute(namespace, it.child(), List.of()))
          .toList();
    }
    search(namespace, id.view(), () -> false);
    return routes.stream()
        .filter(it -> !it.equals(id) && it.view() == id.view())
        .flatMap(it -> state.get(Inode.key(namespace, it)).stream())
        .filter(it -> it.parent() == id.value())
        .map(it -> new Dentry(namespace, id, new Name(it.extras().name()), it.id(), it.type()))
        .sorted(Comparator.comparing(Dentry::name))
        .toList();
  }

  private void search(int namespace, int view, BooleanSupplier done) {
    if (done.getAsBoolean()) {
      return;
    }
    Iterator<InodeId> remaining =
        destinations.computeIfAbsent(view, _ -> new Destinations(state, caller, namespace));
    while (!done.getAsBoolean() && remaining.hasNext()) {
      InodeId next = remaining.next();
      linked(namespace, view == 0 ? next : next.inView(view)).ifPresent(this::addRoute);
    }
  }

  /// Records the way to an inode, and returns true, if it is a destination that the caller reaches.
  private boolean addRoute(Inode inode) {
    if (inode.id().number() != caller.grants().scope()
        && PathRole.shares(state, caller, inode).isEmpty()) {
      return false;
    }
    try {
      if (roleAt(inode) == NamespaceRole.NONE) {
        return false;
      }
      Inode current = inode;
      while (routes.add(current.id()) && !current.id().equals(InodeId.ROOT)) {
        current = walk.parent(current);
      }
      return true;
    } catch (RejectedException e) {
      return false; // an ancestor has been deleted
    }
  }

  private Optional<Inode> linked(int namespace, InodeId id) {
    RowKey<Inode> key = Inode.key(namespace, id);
    return state
        .getForTraversal(key)
        .flatMap(it -> it.isDirectory() ? Optional.of(it) : state.get(key))
        .filter(it -> it.links() > 0 && it.parent() != 0);
  }
}
