package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Share;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tells a [PathWalk] where a caller with shares (ADR 0047) or a directory scope may go. In a
/// directory that the caller cannot otherwise search, only the entries that lead to a share or to
/// the scope are visible.
///
/// Caches its results, and serves one request in one namespace. Not thread-safe.
final class SharedPaths {
  private final StateReader state;
  private final Caller caller;
  private final PathWalk walk;

  /// The shared directories and the scope's directory.
  private final Set<InodeId> destinations = new TreeSet<>();

  /// The role on the entries of a directory.
  private final Map<InodeId, PathRole> inside = new TreeMap<>();

  /// The destinations and their ancestors, by ID, for each view that was needed.
  private final Map<Integer, Set<InodeId>> routes = new TreeMap<>();

  private @Nullable Boolean scopeExists;

  SharedPaths(StateReader state, Caller caller, PathWalk walk) {
    this.state = state;
    this.caller = caller;
    this.walk = walk;
    caller.grants().shares().forEach(it -> destinations.add(it.directory()));
    if (caller.grants().scope() != 0) {
      destinations.add(new InodeId(caller.grants().scope()));
    }
  }

  /// Returns the role on a directory itself.
  NamespaceRole roleAt(Inode directory) throws RejectedException {
    return above(directory).at(caller, directory.id()).role();
  }

  /// Returns the role on the entries of a directory; NONE if the caller may not search it.
  NamespaceRole roleInside(Inode directory) throws RejectedException {
    return descend(above(directory), directory).role();
  }

  private PathRole above(Inode directory) throws RejectedException {
    List<Inode> ancestors = new ArrayList<>();
    PathRole role = PathRole.start(caller);
    if (!directory.id().isLive() && !scopeExists(directory.namespace())) {
      return role.deleted(); // snapshots still contain the directory
    }
    for (Inode current = directory; !current.id().equals(InodeId.ROOT); ) {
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

  /// Returns whether a directory is a destination that the caller can reach, or leads to one.
  boolean isOnRoute(int namespace, InodeId directory) {
    if (destinations.contains(directory) && isReachable(namespace, directory)) {
      return true; // the common case needs no other share
    }
    return directory.view() == InodeId.SNAPSHOT_DIRECTORY_VIEW
        ? isOnRoute(namespace, InodeId.ROOT)
        : routes(namespace, directory.view()).contains(directory);
  }

  /// Returns the entries of a directory that lead to a destination.
  List<Dentry> visibleEntries(Inode directory) {
    int namespace = directory.namespace();
    InodeId id = directory.id();
    if (id.view() == InodeId.SNAPSHOT_DIRECTORY_VIEW) {
      return state.scanAll(Dentry.of(namespace, id)).stream()
          .filter(it -> isOnRoute(namespace, it.child()))
          .toList();
    }
    return routes(namespace, id.view()).stream()
        .filter(it -> !it.equals(id))
        .flatMap(it -> state.get(Inode.key(namespace, it)).stream())
        .filter(it -> it.parent() == id.value())
        .map(it -> new Dentry(namespace, id, new Name(it.extras().name()), it.id(), it.type()))
        .sorted(Comparator.comparing(Dentry::name))
        .toList();
  }

  private Set<InodeId> routes(int namespace, int view) {
    return routes.computeIfAbsent(view, _ -> findRoutes(namespace, view));
  }

  private Set<InodeId> findRoutes(int namespace, int view) {
    Set<InodeId> found = new TreeSet<>();
    for (InodeId destination : destinations) {
      InodeId id = view == 0 ? destination : destination.inView(view);
      int maxDepth =
          destination.value() == caller.grants().scope() ? PathWalk.MAX_DEPTH : Share.MAX_DEPTH;
      List<InodeId> route = new ArrayList<>();
      Optional<Inode> next = linked(namespace, id);
      while (next.isPresent() && route.size() <= maxDepth) {
        route.add(next.get().id());
        if (next.get().id().number() == InodeId.ROOT.number()) {
          found.addAll(isReachable(namespace, id) ? route : List.of());
          break;
        }
        next =
            next.get().parent() == 0
                ? Optional.empty()
                : linked(namespace, new InodeId(next.get().parent()));
      }
    }
    return found;
  }

  private Optional<Inode> linked(int namespace, InodeId id) {
    return state
        .getForTraversal(Inode.key(namespace, id))
        .filter(it -> it.links() > 0 && it.isDirectory());
  }

  private boolean isReachable(int namespace, InodeId id) {
    try {
      Optional<Inode> directory = linked(namespace, id);
      return directory.isPresent() && roleAt(directory.get()) != NamespaceRole.NONE;
    } catch (RejectedException e) {
      return false; // an ancestor has been deleted
    }
  }
}
