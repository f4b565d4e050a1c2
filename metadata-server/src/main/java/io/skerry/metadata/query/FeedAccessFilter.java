package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Directory;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.model.feed.FeedBatch.Location;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.query.FollowFeed.EntryPath;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PathRole;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Decides which change feed events a caller may see (P5): those in directories that the caller
/// could list at the time and can still list. For a deleted directory, only the first condition
/// applies.
final class FeedAccessFilter {
  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /// Directories nested more deeply are treated as inaccessible.
  private static final int MAX_DEPTH = 8_192;

  private final StateReader state;
  private final Caller caller;
  private final int namespace;
  private final InodeId root;
  private final Map<InodeId, Optional<PathRole>> traversals = new LinkedHashMap<>();

  FeedAccessFilter(StateReader state, Caller caller, int namespace, InodeId root) {
    this.state = state;
    this.caller = caller;
    this.namespace = namespace;
    this.root = root;
  }

  /// Checks that the caller can reach the watched inode, and search it if it is a directory.
  ///
  /// @return whether the inode still exists
  boolean requireRoot() throws RejectedException {
    Permissions.requireScopeExists(state, caller, namespace);
    Optional<Inode> found = reachableInode(root);
    if (found.isEmpty()) {
      return false;
    }
    Inode watched = found.get();
    InodeId directory = watched.isDirectory() ? watched.id() : new InodeId(watched.parent());
    if (!canTraverse(directory) && !(root.equals(InodeId.ROOT) && caller.grants().dependOnPath())) {
      // The caller chooses the ID, so the error must not describe the inode.
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED, "watching requires search permission on the whole path");
    }
    return true;
  }

  /// Returns the inode if it is reachable from the root. Inodes in a deleted tree keep their links,
  /// so the ancestors are checked, except for a hard-linked file, which records only one parent.
  private Optional<Inode> reachableInode(InodeId id) {
    return linkedInode(id)
        .filter(it ->
            id.equals(InodeId.ROOT)
                || (!it.isDirectory() && it.links() > 1)
                || traversal(new InodeId(it.parent())).isPresent());
  }

  private Optional<Inode> linkedInode(InodeId id) {
    return state
        .get(Inode.key(namespace, id))
        .filter(it -> it.links() > 0 && (it.parent() != 0 || it.id().equals(InodeId.ROOT)));
  }

  private boolean allowed(Inode inode, int bits) {
    return Permissions.isAllowed(state, caller, inode, bits);
  }

  private boolean canTraverse(InodeId id) {
    return traversal(id).filter(PathRole::isReachable).isPresent();
  }

  /// Returns the caller's role on the entries of a directory, or empty if that has been deleted.
  /// Walks up to the first cached ancestor, then caches the result for each directory below it.
  private Optional<PathRole> traversal(InodeId directory) {
    Deque<Inode> ancestors = new ArrayDeque<>();
    InodeId current = directory;
    Optional<PathRole> traversal = Optional.empty();
    while (true) {
      if (traversals.containsKey(current)) {
        traversal = traversals.get(current);
        break;
      }
      Optional<Inode> next = linkedInode(current);
      if (next.isEmpty() || ancestors.size() == MAX_DEPTH) {
        traversal = next.map(_ -> PathRole.start(caller).unreachable());
        break;
      }
      ancestors.push(next.get());
      if (current.equals(InodeId.ROOT)) {
        traversal = Optional.of(PathRole.start(caller));
        break;
      }
      current = new InodeId(next.get().parent());
    }
    for (Inode step : ancestors) {
      traversal = traversal.map(it -> it.through(state, caller, step));
      traversals.put(step.id(), traversal);
    }
    return traversal;
  }

  private enum Access {
    GRANTED,
    UNKNOWN,
    NONE
  }

  BatchView viewOf(FeedBatch batch) {
    return new BatchView(batch);
  }

  /// The caller's access to the directories of one batch. Relies on parents preceding children.
  final class BatchView {
    private final FeedBatch batch;
    private final boolean[] inside;
    private final Access[] listable;

    private BatchView(FeedBatch batch) {
      this.batch = batch;
      int size = batch.directories().size();
      inside = new boolean[size];
      listable = new Access[size];
      Access[] searchable = new Access[size];
      PathRole[] roles = new PathRole[size];
      for (int i = 0; i < size; i++) {
        Directory directory = batch.directories().get(i);
        int parentRef = directory.parentIndex();
        inside[i] = directory.inode().equals(root) || (parentRef >= 0 && inside[parentRef]);
        PathRole above = parentRef < 0 ? PathRole.start(caller) : roles[parentRef];
        Inode then = asRecorded(directory);
        PathRole role = above.at(state, caller, then);
        // A share restores access that the directories above it do not give.
        Access path =
            !role.isReachable()
                ? Access.NONE
                : parentRef < 0 || !above.isReachable() ? Access.GRANTED : searchable[parentRef];
        searchable[i] = checkAccess(path, role, directory, Permissions.EXECUTE);
        roles[i] =
            role.inside(
                directory.ownership().uid(),
                searchable[i] != Access.NONE
                    || (!role.isReachable()
                        && wasAllowed(role, directory, Permissions.EXECUTE)
                        && !isAclDeleted(directory)));
        listable[i] = checkAccess(searchable[i], role, directory, LIST);
      }
    }

    /// Returns whether the batch involves the watched directory while the caller could not list it.
    boolean hidesRoot() {
      for (int i = 0; i < listable.length; i++) {
        if (listable[i] == Access.NONE && batch.directories().get(i).inode().equals(root)) {
          return true;
        }
      }
      return false;
    }

    /// Checks both past and current permissions, given the result for the path so far.
    private Access checkAccess(Access pathAccess, PathRole role, Directory directory, int bits) {
      if (caller.superuser() || pathAccess == Access.NONE) {
        return pathAccess;
      }
      Optional<Inode> now = reachableInode(directory.inode());
      if (now.isPresent() && !(allowed(now.get(), bits) && canTraverse(directory.inode()))) {
        return Access.NONE;
      }

      // If the old ACL has been deleted, only the owner's access can be determined. If the
      // directory was deleted too, the event for its removal is sufficient.
      if (isAclDeleted(directory) && caller.uid() != directory.ownership().uid()) {
        return now.isPresent() ? Access.UNKNOWN : Access.NONE;
      }
      return wasAllowed(role, directory, bits) ? pathAccess : Access.NONE;
    }

    private boolean isAclDeleted(Directory directory) {
      return directory.acl() != 0 && state.get(Acl.key(namespace, directory.acl())).isEmpty();
    }

    private boolean wasAllowed(PathRole role, Directory directory, int bits) {
      // Shares of format level 1 gave nothing but ACL entries, even to the owners of directories.
      boolean legacy =
          batch.timeNanos() < state.counter(Counter.Kind.CONVERSION_STARTED, namespace);
      return role.allows(
          state, caller, asRecorded(directory), bits, legacy ? -1 : batch.timeNanos());
    }

    /// Returns a directory with the mode and ACL that it had, and the shares that it has now.
    private Inode asRecorded(Directory directory) {
      Sharing sharing =
          state
              .get(Inode.key(namespace, directory.inode()))
              .map(Inode::sharing)
              .orElse(Sharing.NONE.withOffer(Sharing.Offer.BY_OWNER));
      return new Inode(
              namespace,
              directory.inode(),
              FileType.DIRECTORY,
              directory.ownership(),
              Inode.Times.allAt(0),
              0,
              2,
              0,
              0,
              "",
              0,
              0,
              InodeExtras.of(0, isAclDeleted(directory) ? 0 : directory.acl(), 0))
          .withSharing(sharing);
    }

    /// Returns whether the location is watched but the caller's access to it cannot be determined.
    boolean isAccessUnknown(Event event, Location location) {
      return location.exists()
          && listable[location.directory()] == Access.UNKNOWN
          && (inside[location.directory()] || event.subject().inode().equals(root));
    }

    /// Returns whether the caller may see the entries at a location.
    boolean isVisible(Location location) {
      return location.exists() && listable[location.directory()] == Access.GRANTED;
    }

    /// Returns the location's path relative to the watched inode, if the caller may see it.
    Optional<EntryPath> visiblePath(Event event, Location location) {
      if (!isVisible(location)) {
        return Optional.empty();
      }
      InodeId parent = batch.directories().get(location.directory()).inode();
      if (inside[location.directory()]) {
        return Optional.of(new EntryPath(path(location), parent));
      }
      return event.subject().inode().equals(root)
          ? Optional.of(new EntryPath("", parent))
          : Optional.empty();
    }

    private String path(Location location) {
      Deque<String> names = new ArrayDeque<>();
      names.push(location.name());
      Directory current = batch.directories().get(location.directory());
      while (!current.inode().equals(root)) {
        names.push(current.name());
        current = batch.directories().get(current.parentIndex());
      }
      return String.join("/", names);
    }
  }
}
