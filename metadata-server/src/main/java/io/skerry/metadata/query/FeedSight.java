package io.skerry.metadata.query;

import io.skerry.metadata.command.Caller;
import io.skerry.metadata.command.Permissions;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FeedBatch.Directory;
import io.skerry.metadata.model.FeedBatch.Event;
import io.skerry.metadata.model.FeedBatch.Place;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.FollowFeed.Way;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// What a caller may know of the events of a namespace (P5): those in directories that he could
/// list when they happened and can list now. Of a directory that is gone the first must do.
final class FeedSight {
  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  private final StateReader state;
  private final Caller caller;
  private final int namespace;
  private final InodeId root;
  private final Map<InodeId, Boolean> passable = new LinkedHashMap<>();
  private final Map<InodeId, Optional<Inode>> named = new LinkedHashMap<>();

  FeedSight(StateReader state, Caller caller, int namespace, InodeId root) {
    this.state = state;
    this.caller = caller;
    this.namespace = namespace;
    this.root = root;
  }

  /// Refuses unless the caller can get to what is watched, and into it if it is a directory.
  ///
  /// @return whether it is still there
  boolean requireRoot() throws RejectedException {
    Optional<Inode> found = inode(root);
    if (found.isEmpty()) {
      return false;
    }
    Inode watched = found.get();
    if (!passable(watched.directory() ? watched.id() : new InodeId(watched.parent()))) {
      throw new RejectedException(ErrorCode.PERMISSION_DENIED);
    }
    return true;
  }

  /// An inode that a name leads to.
  private Optional<Inode> inode(InodeId id) {
    Optional<Inode> known = named.get(id);
    if (known != null) {
      return known;
    }
    named.put(id, Optional.empty()); // against a circle, which cannot be
    Optional<Inode> found = state.get(Inode.key(namespace, id)).filter(this::reachable);
    named.put(id, found);
    return found;
  }

  /// What lies in a removed tree keeps its name. A file with several knows only one of them.
  private boolean reachable(Inode inode) {
    if (inode.id().equals(InodeId.ROOT) || inode.links() == 0 || inode.parent() == 0) {
      return inode.id().equals(InodeId.ROOT);
    }
    return (!inode.directory() && inode.links() > 1)
        || inode(new InodeId(inode.parent())).isPresent();
  }

  private boolean allowed(Inode inode, int bits) {
    return Permissions.allow(state, caller, inode, bits);
  }

  /// Whether the caller can go through a directory that is there, and through all above it.
  private boolean passable(InodeId id) {
    Boolean known = passable.get(id);
    if (known != null) {
      return known;
    }
    passable.put(id, false); // against a circle, which cannot be
    boolean passes =
        inode(id)
            .filter(it -> allowed(it, Permissions.EXECUTE))
            .filter(it -> id.equals(InodeId.ROOT) || passable(new InodeId(it.parent())))
            .isPresent();
    passable.put(id, passes);
    return passes;
  }

  Glance on(FeedBatch batch) {
    return new Glance(batch);
  }

  /// The directories of one batch as the caller sees them. Each stands behind the one above it.
  final class Glance {
    private final FeedBatch batch;
    private final boolean[] inside;
    private final boolean[] listable;
    private final boolean[] passed;

    private Glance(FeedBatch batch) {
      this.batch = batch;
      int size = batch.directories().size();
      inside = new boolean[size];
      listable = new boolean[size];
      passed = new boolean[size];
      for (int i = 0; i < size; i++) {
        Directory directory = batch.directories().get(i);
        int above = directory.above();
        inside[i] = directory.inode().equals(root) || (above >= 0 && inside[above]);
        boolean reached = above < 0 || passed[above];
        passed[i] = reached && may(directory, Permissions.EXECUTE);
        listable[i] = passed[i] && may(directory, LIST);
      }
    }

    /// Whether the caller might, then and now.
    private boolean may(Directory directory, int bits) {
      if (caller.superuser()) {
        return true;
      }
      Optional<Inode> now = inode(directory.inode());
      return then(directory, bits)
          && (now.isEmpty() || (allowed(now.get(), bits) && passable(directory.inode())));
    }

    private boolean then(Directory directory, int bits) {
      long acl = directory.acl();
      boolean lost = acl != 0 && state.get(Acl.key(namespace, acl)).isEmpty();
      Inode was =
          new Inode(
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
              Inode.Extras.of(0, lost ? 0 : acl, 0));
      // Nobody knows any more what a list said that is gone: only the owner is sure.
      return (!lost || caller.uid() == directory.ownership().uid()) && allowed(was, bits);
    }

    /// The way from what is watched to a place of an event, if the caller may know of it.
    Optional<Way> way(Event event, Place place) {
      if (!place.exists() || !listable[place.directory()]) {
        return Optional.empty();
      }
      InodeId parent = batch.directories().get(place.directory()).inode();
      if (inside[place.directory()]) {
        return Optional.of(new Way(path(place), parent));
      }
      return event.what().inode().equals(root)
          ? Optional.of(new Way("", parent))
          : Optional.empty();
    }

    private String path(Place place) {
      StringBuilder path = new StringBuilder(place.name());
      Directory at = batch.directories().get(place.directory());
      while (!at.inode().equals(root)) {
        path.insert(0, '/').insert(0, at.name());
        at = batch.directories().get(at.above());
      }
      return path.toString();
    }
  }
}
