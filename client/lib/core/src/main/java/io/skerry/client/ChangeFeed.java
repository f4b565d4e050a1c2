package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;
import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.JsonAs;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
  /// Identifies a watched inode. Sequence numbers are comparable between feeds with equal roots.
  ///
  /// @param cluster the cluster ID
  /// @param incarnation changes when the cluster is restored from a backup
  /// @param namespace the namespace ID
  record Root(
      String cluster, @JsonAs(TEXT) long incarnation, int namespace, @JsonAs(TEXT) long inode) {}

  /// The last position that the feed's history shares with the history of a bookmark.
  ///
  /// @param id the same for all bookmarks that diverge at this position; not negative
  /// @param sequence the last event that both histories have
  /// @param bookmark this position in the feed's history
  /// @param lostEvents whether the other history had further events before its bookmark
  record Divergence(@JsonAs(PLAIN) long id, long sequence, String bookmark, boolean lostEvents) {}

  /// Returns what the path referred to when the feed was opened, according to the leader.
  Root root();

  /// Returns the caller's IDs and groups, which select the visible events, as of the last response.
  PosixUser user();

  /// Returns false if events were omitted because, when they happened, the caller could not list
  /// the watched directory itself. No event may announce that access has returned.
  boolean isComplete();

  /// Returns whether the cluster still has all changes up to a cursor, even an expired one. It does
  /// not after a restore or a rollback of its disks. Call this on a feed that was just opened.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the cursor is malformed
  boolean includes(String cursor) throws SkerryException;

  /// Returns the [#cursor] together with its lineage, which [#divergence] needs. A *bookmark* has
  /// at most 5,000 characters, and is valid wherever a cursor is.
  ///
  /// @param earlier a previous bookmark, which usually saves a request; may be empty
  /// @throws SkerryException INVALID_ARGUMENT if `earlier` is malformed
  String bookmark(String earlier) throws SkerryException;

  /// Returns up to where the cluster has the changes before a bookmark, also after a restore or a
  /// rollback of its disks. It is empty for another namespace, and if the histories diverged more
  /// than 128 leader changes ago. The caller must check that the cluster is the same.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the bookmark is malformed
  Optional<Divergence> divergence(String bookmark) throws SkerryException;

  /// Continues at a cursor. Sends no request. To read all changes up to now, open a feed, note its
  /// [#sequence], seek back, and call [#next] with a zero timeout until that is reached again.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the cursor is malformed
  void seek(String cursor) throws SkerryException;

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

  /// Identifies the server process that opened this feed; 0 for a server of 0.1.0. While it stays
  /// the same, no restore or rollback has happened.
  long serverRun();

  /// Returns the number of unscanned events in the namespace as of the last response.
  long backlog();

  /// Closes the feed and aborts a blocked call to [#next].
  @Override
  void close();
}
