package io.skerry.sync.internal.cluster;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.PosixUser;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.TreePath;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/// Turns the change feed into hints. A cursor consists of the identity of the root, the user's IDs,
/// and the feed's cursor.
final class FeedHints {
  /// More paths are replaced by the root.
  private static final int MAX_PATHS = 20_000;

  private static final Set<String> EVERYTHING = Set.of("");

  private FeedHints() {}

  static String identity(ChangeFeed.Root root) {
    return root.cluster()
        + '/'
        + Long.toHexString(root.incarnation())
        + '/'
        + root.namespace()
        + '/'
        + root.inode();
  }

  /// Returns the cluster ID in a result of [#identity].
  static String cluster(String identity) {
    return identity.split("/", -1)[0];
  }

  /// Returns the namespace ID in a result of [#identity].
  static String namespace(String identity) {
    return identity.split("/", -1)[2];
  }

  /// Returns the incarnation of the cluster in a result of [#identity].
  static String incarnation(String identity) {
    return identity.split("/", -1)[1];
  }

  /// Returns the inode of the root in a result of [#identity].
  static String inode(String identity) {
    return identity.split("/", -1)[3];
  }

  private static String user(PosixUser user) {
    return user.uid() + ":" + user.gid() + ":" + user.groups();
  }

  /// @param feed a feed of `root` that was just opened
  static Endpoint.Hints read(ChangeFeed feed, String root, String cursor)
      throws SkerryException, InterruptedException {
    long end = feed.sequence();
    String prefix = identity(feed.root()) + ';' + user(feed.user()) + ';';
    String latest = prefix + feed.cursor();
    if (!cursor.startsWith(prefix) || !feed.includes(cursor.substring(prefix.length()))) {
      return new Endpoint.Hints(EVERYTHING, latest);
    }
    feed.seek(cursor.substring(prefix.length()));
    Set<String> paths = collect(feed, root, end, event -> true);
    return new Endpoint.Hints(paths, feed.sequence() > end ? prefix + feed.cursor() : latest);
  }

  /// Reads a feed up to a sequence, and returns the subtrees that the selected events affect. It
  /// returns the root if events are missing.
  static Set<String> collect(
      ChangeFeed feed, String root, long end, Predicate<ChangeEvent> selected)
      throws SkerryException, InterruptedException {
    Set<String> paths = new HashSet<>();
    try {
      while (feed.sequence() < end) {
        for (ChangeEvent event : feed.next(Duration.ZERO)) {
          if (selected.test(event)) {
            add(paths, root, event.path());
            event.from().ifPresent(origin -> add(paths, root, origin.path()));
          }
        }
        if (paths.size() > MAX_PATHS || paths.contains("") || !feed.isComplete()) {
          return EVERYTHING;
        }
      }
      return paths;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CURSOR_EXPIRED) {
        throw e;
      }
      return EVERYTHING;
    }
  }

  private static void add(Set<String> paths, String root, String absolute) {
    String path = absolute.substring(Math.min(absolute.length(), root.length() + 1));
    if (!TreePath.isWithinAny(path, paths)) {
      paths.add(path);
    }
  }
}
