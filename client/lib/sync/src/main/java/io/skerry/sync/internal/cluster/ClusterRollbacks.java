package io.skerry.sync.internal.cluster;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Follows a directory tree through the restores and rollbacks of its cluster (ADR 0074). The
/// change feed supplies both the recovery point and the entries as they were there. Thread-safe.
///
/// A *position* consists of the cluster's ID and a bookmark of the feed.
final class ClusterRollbacks {

  private final FileSystem files;
  private final String root;

  /// The subtrees that have changed between the position `changedFrom` and `changedTo`. All three
  /// are guarded by this.
  private final Set<String> changed = new HashSet<>();

  private String changedFrom = "";
  private Reached changedTo = new Reached("", 0);

  private record Reached(String cursor, long sequence) {}

  ClusterRollbacks(FileSystem files, String root) {
    this.files = files;
    this.root = root;
  }

  static String position(ChangeFeed feed, String bookmark) {
    return feed.root().cluster() + ';' + bookmark;
  }

  /// Returns the bookmark in a position, unless that is empty or belongs to another cluster.
  static Optional<String> bookmark(ChangeFeed feed, String position) {
    String prefix = position(feed, "");
    return position.startsWith(prefix)
        ? Optional.of(position.substring(prefix.length()))
        : Optional.empty();
  }

  /// Returns empty unless the cluster has returned to a known state since a position.
  private static Optional<ChangeFeed.Divergence> divergence(ChangeFeed feed, String position)
      throws SkerryException {
    Optional<String> bookmark = bookmark(feed, position);
    return bookmark.isEmpty() || feed.includes(bookmark.get())
        ? Optional.empty()
        : feed.divergence(bookmark.get());
  }

  /// See `Relocatable.relocation`.
  Optional<Relocation> relocation(String earlier, String current, String position)
      throws IOException {
    try (ChangeFeed feed = files.watch(root)) {
      ChangeFeed.Divergence point = divergence(feed, position).orElse(null);
      if (point == null || !FeedHints.identity(feed.root()).equals(current)) {
        return Optional.empty();
      }
      if (FeedHints.inode(earlier).equals(FeedHints.inode(current))) {
        return Optional.of(
            Relocation.ofRollback(point.id(), point.sequence(), position(feed, point.bookmark())));
      }
      // The root was lost and created again, so none of its entries is known to have arrived.
      return point.lostEvents()
          ? Optional.of(Relocation.ofRollback(point.id(), 0, ""))
          : Optional.empty();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  /// Returns whether the root is missing because of a rollback, and not because a user removed it.
  ///
  /// @param feed a feed of an ancestor that was just opened
  /// @param position one at which the root existed
  boolean hasLostRoot(ChangeFeed feed, String position) throws IOException {
    Predicate<ChangeEvent> removesRoot =
        event ->
            (event.kind() == ChangeEvent.Kind.REMOVED || event.from().isPresent())
                && TreePath.isWithin(
                    root, event.from().map(ChangeEvent.Origin::path).orElse(event.path()));
    try {
      Optional<ChangeFeed.Divergence> point =
          divergence(feed, position).filter(ChangeFeed.Divergence::lostEvents);
      return point.isPresent() && changesSince(feed, point.get().bookmark(), removesRoot).isEmpty();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  /// Returns the entry at a path if the feed proves that it has not changed since a position.
  Optional<Entry> statUnchanged(ClusterTree tree, String position, String path) throws IOException {
    try {
      Entry entry = stat(tree, path);
      try (ChangeFeed feed = tree.files().watch(root)) {
        return hasChanged(feed, position, path) ? Optional.empty() : Optional.of(entry);
      }
    } catch (SkerryException e) {
      if (ClusterErrors.ofRoot(e) instanceof OfflineException offline) {
        throw offline;
      }
      return Optional.empty();
    }
  }

  private static Entry stat(ClusterTree tree, String path) throws IOException {
    try {
      return ClusterTree.entry(tree.files().stat(tree.resolve(path)));
    } catch (SkerryException e) {
      if (!ClusterErrors.isMissing(e)) {
        throw e;
      }
      return Entry.ABSENT;
    }
  }

  /// New attributes of a directory count for its entries, because it may have hidden their events
  /// before. For the root, the feed reports such an omission itself.
  private synchronized boolean hasChanged(ChangeFeed feed, String position, String path)
      throws IOException {
    if (!position.equals(changedFrom)) {
      Optional<String> bookmark = bookmark(feed, position);
      if (bookmark.isEmpty()) {
        return true;
      }
      changed.clear();
      changedFrom = position;
      changedTo = new Reached(bookmark.get(), -1);
    }
    if (feed.sequence() > changedTo.sequence() && !changed.contains("")) {
      changed.addAll(
          changesSince(
              feed,
              changedTo.cursor(),
              it -> it.kind() != ChangeEvent.Kind.ATTRIBUTES || !it.path().equals(root)));
      changedTo = new Reached(feed.cursor(), feed.sequence());
    }
    return TreePath.isWithinAny(path, changed);
  }

  private Set<String> changesSince(ChangeFeed feed, String cursor, Predicate<ChangeEvent> selected)
      throws IOException {
    long end = feed.sequence();
    feed.seek(cursor);
    try {
      return FeedHints.collect(feed, root, end, selected);
    } catch (InterruptedException e) {
      throw ClusterEndpoint.interrupted();
    }
  }
}
