package io.skerry.metadata.query.diff;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.diff.DiffCursor.Link;
import io.skerry.metadata.query.diff.DiffCursor.Phase;
import io.skerry.metadata.query.diff.Difference.Kind;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Compares the entries of a changed inode in two states, one entry per step. Not thread-safe.
///
/// Deleting a tree, or restoring it from the trash, changes only its top inode. Such a tree is
/// walked from the top, and its entries are skipped when they are reached through their inodes. The
/// result thus does not depend on how far the tree has been purged.
final class InodeComparison {
  private final TreeState from;
  private final TreeState to;
  private final long lastOldInode;
  private final List<Difference> found = new ArrayList<>();
  private boolean incomplete;

  /// @param lastOldInode the highest inode number of the older state
  InodeComparison(TreeState from, TreeState to, long lastOldInode) {
    this.from = from;
    this.to = to;
    this.lastOldInode = lastOldInode;
  }

  /// Returns the differences found since the last call.
  List<Difference> drain() {
    List<Difference> drained = List.copyOf(found);
    found.clear();
    return drained;
  }

  boolean isIncomplete() {
    return incomplete;
  }

  DiffCursor step(DiffCursor at) {
    if (at.inode() == InodeId.ROOT.value()) {
      modification(at.inode())
          .ifPresent(kind -> found.add(new Difference(kind, FileType.DIRECTORY, "", "")));
      return at.done();
    }
    return switch (at.phase()) {
      case LINKS -> compareLinks(at);
      case DELETED_TREE ->
          walk(from, Kind.DELETED, at.inode(), at.from())
              .map(next -> at.with(at.phase(), next, at.to()))
              .orElseGet(at::done);
      case CREATED_TREE ->
          walk(to, Kind.CREATED, at.inode(), at.to())
              .map(next -> at.with(at.phase(), at.from(), next))
              .orElseGet(at::done);
      case DONE -> at;
    };
  }

  /// Advances to the next link that only the first state has and the next that only the second has.
  /// Two such links are a rename.
  private DiffCursor compareLinks(DiffCursor at) {
    long id = at.inode();
    Optional<Link> removed = from.linkAfter(id, at.from());
    Link nextFrom = after(at.from(), removed);
    if (removed.isPresent()
        && (isSkipped(from, removed.get(), id) || to.lookup(removed.get()) == id)) {
      return at.with(Phase.LINKS, nextFrom, at.to());
    }
    Optional<Link> added = to.linkAfter(id, at.to());
    Link nextTo = after(at.to(), added);
    if (added.isPresent() && isSkipped(to, added.get(), id)) {
      return at.with(Phase.LINKS, at.from(), nextTo);
    }
    if (added.isPresent() && from.lookup(added.get()) == id) {
      modification(id).ifPresent(kind -> report(to, kind, added.get(), id));
      return at.with(Phase.LINKS, at.from(), nextTo);
    }
    if (removed.isPresent() && added.isPresent()) {
      reportRename(removed.get(), added.get(), id);
    } else if (added.isPresent()) {
      report(to, isReplaced(added.get()) ? Kind.CONTENT : Kind.CREATED, added.get(), id);
    } else if (removed.isEmpty()) {
      return at.done();
    } else if (!isReplaced(removed.get())) {
      report(from, Kind.DELETED, removed.get(), id);
    }
    if ((added.isPresent() ? to : from).inode(id).orElseThrow().isDirectory() && isWalked(id)) {
      Link top = new Link(id, "");
      return at.with(added.isPresent() ? Phase.CREATED_TREE : Phase.DELETED_TREE, top, top);
    }
    return at.with(Phase.LINKS, nextFrom, nextTo);
  }

  private static Link after(Link position, Optional<Link> link) {
    return position.equals(Link.START) ? Link.AFTER_PRIMARY : link.orElse(position);
  }

  /// Reports the next entry of a tree in preorder. Returns empty at the end of the tree.
  private Optional<Link> walk(TreeState state, Kind kind, long top, Link position) {
    long directory = position.directory();
    if (!state.isReachable(directory) || !isWalked(directory)) {
      return Optional.empty(); // the live tree has changed since the previous page
    }
    Optional<Dentry> entry = state.entryAfter(position);
    if (entry.isEmpty() || !state.isListable(directory)) {
      incomplete |= entry.isPresent();
      return directory == top ? Optional.empty() : state.linkAfter(directory, Link.START);
    }
    Link link = new Link(directory, entry.get().name().value());
    long child = entry.get().child().value();
    if (isInBoth(child)) {
      return Optional.of(link);
    }
    report(state, kind, link, child);
    boolean descend = entry.get().type() == FileType.DIRECTORY && isWalked(child);
    return Optional.of(descend ? new Link(child, "") : link);
  }

  /// A new directory needs no walk, because all its entries refer to changed inodes.
  private boolean isWalked(long directory) {
    return directory <= lastOldInode && from.isReachable(directory) != to.isReachable(directory);
  }

  private boolean isInBoth(long id) {
    return from.hasSinglePath(id) && to.hasSinglePath(id);
  }

  private boolean isSkipped(TreeState state, Link link, long id) {
    return !state.isReachable(link.directory()) || (isWalked(link.directory()) && !isInBoth(id));
  }

  /// Returns whether a new file took the name of one that is gone, as when an editor saves.
  private boolean isReplaced(Link link) {
    long before = from.lookup(link);
    long after = to.lookup(link);
    if (before == 0 || after == 0) {
      return false;
    }
    FileType type = from.inode(before).orElseThrow().type();
    return type != FileType.DIRECTORY
        && type == to.inode(after).orElseThrow().type()
        && to.lacks(before)
        && from.lacks(after);
  }

  private Optional<Kind> modification(long id) {
    Inode before = from.inode(id).orElseThrow();
    Inode after = to.inode(id).orElseThrow();
    if (before.version() != after.version()) {
      return Optional.of(Kind.CONTENT);
    }
    return from.attributes(before).equals(to.attributes(after))
        ? Optional.empty()
        : Optional.of(Kind.ATTRIBUTES);
  }

  private void reportRename(Link removed, Link added, long id) {
    Optional<String> oldPath = from.path(removed);
    Optional<String> path = to.path(added);
    if (oldPath.isPresent() && path.isPresent()) {
      found.add(
          new Difference(
              Kind.RENAMED, to.inode(id).orElseThrow().type(), path.get(), oldPath.get()));
      modification(id).ifPresent(kind -> report(to, kind, added, id));
    } else {
      report(from, Kind.DELETED, removed, id);
      report(to, Kind.CREATED, added, id);
    }
  }

  private void report(TreeState state, Kind kind, Link link, long id) {
    Optional<String> path = state.path(link);
    incomplete |= path.isEmpty();
    path.ifPresent(
        it -> found.add(new Difference(kind, state.inode(id).orElseThrow().type(), it, "")));
  }
}
