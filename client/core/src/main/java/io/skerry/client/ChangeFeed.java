package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;

/// The changes below a directory, or of one file, in the order in which they were made; none is
/// missing and none comes twice, whatever becomes of the servers meanwhile. Got from {@link
/// FileSystem#watch(String)}. One thread reads at a time; any may close.
///
/// To mirror a tree: open its feed, then list the tree, then apply the events; some of them are in
/// the listing already, which their inodes and versions show. The service keeps nothing for a
/// reader and waits for none: who is too slow, or was away for too long, is told so with PLACE_LOST
/// and begins again. Whoever may not list a directory does not learn what happens in it, and when
/// rights are given nothing is told of what was there before: list it.
public interface ChangeFeed extends Closeable {
  /// The next events; waits for some.
  ///
  /// @return empty if there were none in this time
  /// @throws SkerryException PLACE_LOST if the next ones are no longer kept, or the access list
  ///   that says whether he may see them is not; STALE if what is watched is gone and everything
  ///   was told; PERMISSION_DENIED if the caller may not go there any more; UNAVAILABLE if no
  ///   server answers: then the next call goes on where this one was
  /// @throws InterruptedException if the thread was interrupted; no event is lost by that
  /// @throws IllegalStateException if the feed is closed, also while this waits
  List<ChangeEvent> next(Duration timeout) throws SkerryException, InterruptedException;

  /// Where the next call goes on: give it to {@link FileSystem#watch(String, String)} to do so in
  /// another process, even weeks later.
  String place();

  /// Number of the last event of the namespace that was looked at, for whomever it was.
  long number();

  /// Events of the namespace that were waiting when the service answered last.
  long behind();

  /// Ends the feed, and a call that waits.
  @Override
  void close();
}
