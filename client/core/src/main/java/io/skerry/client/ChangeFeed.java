package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;

/// The ordered changes to a directory tree or a file, opened by [FileSystem#watch(String)]. Each
/// event is delivered exactly once, even across server failures. Only one thread may read at a
/// time; any thread may close the feed.
///
/// To mirror a tree, open its feed, list the tree, then apply the events. Use inode IDs and
/// versions to recognize events that the listing already reflects. Servers do not retain events for
/// individual watchers: a watcher that falls too far behind gets CURSOR_EXPIRED and must start
/// over.
///
/// Events in directories that the caller may not list are omitted. They are not replayed when
/// permission is granted later; list the directory instead.
public interface ChangeFeed extends Closeable {
  /// Waits for the next events.
  ///
  /// @param timeout maximum time to wait
  /// @return the events in order; empty on timeout
  /// @throws SkerryException CURSOR_EXPIRED if the next events, or the ACL needed to authorize
  ///   them, are no longer retained; STALE if the watched path was removed and all events were
  ///   delivered; PERMISSION_DENIED if the caller lost access; UNAVAILABLE if no server responds,
  ///   in which case the next call resumes at the same position
  /// @throws InterruptedException if interrupted; no event is lost
  /// @throws IllegalStateException if the feed is closed before or during the call
  List<ChangeEvent> next(Duration timeout) throws SkerryException, InterruptedException;

  /// Returns the current position. Pass it to [FileSystem#watch(String, String)] to resume later,
  /// in any process.
  String cursor();

  /// Returns the sequence number of the last event scanned, even if it was filtered out.
  long sequence();

  /// Returns the number of unscanned events in the namespace as of the last response.
  long backlog();

  /// Closes the feed and aborts a blocked call to [#next].
  @Override
  void close();
}
