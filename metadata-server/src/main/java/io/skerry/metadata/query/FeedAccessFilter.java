package io.skerry.metadata.query;

import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FeedBatch.Directory;
import io.skerry.metadata.model.FeedBatch.Event;
import io.skerry.metadata.model.FeedBatch.Place;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.InodeExtras;
import io.skerry.metadata.query.FollowFeed.Way;
import io.skerry.metadata.rules.permission.Caller;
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
  private final Map<InodeId, Passage> passages = new LinkedHashMap<>();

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

  /// Returns the inode if it is reachable from the root. Inodes in a deleted tree keep their links,
  /// so the ancestors are checked, except for a hard-linked file, which records only one parent.
  private Optional<Inode> inode(InodeId id) {
    return named(id)
        .filter(
            it ->
                id.equals(InodeId.ROOT)
                    || (!it.directory() && it.links() > 1)
                    || passage(new InodeId(it.parent())) != Passage.GONE);
  }

  private Optional<Inode> named(InodeId id) {
    return state
        .get(Inode.key(namespace, id))
        .filter(it -> it.links() > 0 && (it.parent() != 0 || it.id().equals(InodeId.ROOT)));
  }

  private boolean allowed(Inode inode, int bits) {
    return Permissions.allow(state, caller, inode, bits);
  }

  /// Whether the caller can search a directory and all its ancestors.
  private enum Passage {
    OPEN,
    CLOSED,
    GONE
  }

  private boolean passable(InodeId id) {
    return passage(id) == Passage.OPEN;
  }

  /// Walks up to the first cached ancestor, then caches the result for each directory below it.
  private Passage passage(InodeId directory) {
    Deque<Inode> way = new ArrayDeque<>();
    InodeId at = directory;
    Passage passage = passages.get(at);
    while (passage == null) {
      Optional<Inode> next = named(at);
      if (next.isEmpty() || way.size() == MAX_DEPTH) {
        passage = next.isEmpty() ? Passage.GONE : Passage.CLOSED;
      } else {
        way.push(next.get());
        InodeId above = new InodeId(next.get().parent());
        passage = at.equals(InodeId.ROOT) ? Passage.OPEN : passages.get(above);
        at = above;
      }
    }
    for (Inode step : way) {
      if (passage == Passage.OPEN && !allowed(step, Permissions.EXECUTE)) {
        passage = Passage.CLOSED;
      }
      passages.put(step.id(), passage);
    }
    return passage;
  }

  private enum Right {
    GIVEN,
    UNKNOWN,
    NONE
  }

  Glance on(FeedBatch batch) {
    return new Glance(batch);
  }

  /// The caller's access to the directories of one batch. Relies on parents preceding children.
  final class Glance {
    private final FeedBatch batch;
    private final boolean[] inside;
    private final Right[] listable;

    private Glance(FeedBatch batch) {
      this.batch = batch;
      int size = batch.directories().size();
      inside = new boolean[size];
      listable = new Right[size];
      Right[] passed = new Right[size];
      for (int i = 0; i < size; i++) {
        Directory directory = batch.directories().get(i);
        int above = directory.above();
        inside[i] = directory.inode().equals(root) || (above >= 0 && inside[above]);
        passed[i] = may(above < 0 ? Right.GIVEN : passed[above], directory, Permissions.EXECUTE);
        listable[i] = may(passed[i], directory, LIST);
      }
    }

    /// Checks both past and current permissions, given the result for the path so far.
    private Right may(Right sofar, Directory directory, int bits) {
      if (caller.superuser() || sofar == Right.NONE) {
        return sofar;
      }
      Optional<Inode> now = inode(directory.inode());
      if (now.isPresent() && !(allowed(now.get(), bits) && passable(directory.inode()))) {
        return Right.NONE;
      }
      boolean lost =
          directory.acl() != 0 && state.get(Acl.key(namespace, directory.acl())).isEmpty();
      // If the old ACL has been deleted, only the owner's access can be determined. If the
      // directory was deleted too, the event for its removal is sufficient.
      if (lost && caller.uid() != directory.ownership().uid()) {
        return now.isPresent() ? Right.UNKNOWN : Right.NONE;
      }
      return then(directory, lost ? 0 : directory.acl(), bits) ? sofar : Right.NONE;
    }

    private boolean then(Directory directory, long acl, int bits) {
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
              InodeExtras.of(0, acl, 0));
      return allowed(was, bits);
    }

    /// Returns whether the location is watched but the caller's access to it cannot be determined.
    boolean unsure(Event event, Place place) {
      return place.exists()
          && listable[place.directory()] == Right.UNKNOWN
          && (inside[place.directory()] || event.what().inode().equals(root));
    }

    /// Returns the location's path relative to the watched inode, if the caller may see it.
    Optional<Way> way(Event event, Place place) {
      if (!place.exists() || listable[place.directory()] != Right.GIVEN) {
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
      Deque<String> names = new ArrayDeque<>();
      names.push(place.name());
      Directory at = batch.directories().get(place.directory());
      while (!at.inode().equals(root)) {
        names.push(at.name());
        at = batch.directories().get(at.above());
      }
      return String.join("/", names);
    }
  }
}
