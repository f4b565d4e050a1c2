package io.skerry.client;

import io.skerry.client.metadata.FeedCalls;
import io.skerry.client.metadata.RemotePath;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The changes below a directory, or of one file, in the order in which they were made; none is
/// missing and none comes twice, whatever becomes of the servers meanwhile. Got from {@link
/// FileSystem#watch(String)}. One thread reads at a time; any may close.
///
/// To mirror a tree: open its feed, then list the tree, then apply the events; some of them are in
/// the listing already, which their inodes and versions show. The service keeps nothing for a
/// reader and waits for none: who is too slow, or was away for too long, is told so with PLACE_LOST
/// and begins again. Whoever may not list a directory does not learn what happens in it, and when
/// rights are given nothing is told of what was there before: list it.
public final class ChangeFeed implements Closeable {
  /// The service answers no later; a silent one is noticed soon.
  private static final int WAIT_MILLIS_MAX = 2_000;

  private final FeedCalls calls;
  private final RemotePath path;
  private final long root;
  private volatile FeedCalls.Place place;
  private volatile long behind;
  private @Nullable Thread reader;
  private boolean closed;

  private ChangeFeed(FeedCalls calls, RemotePath path, FeedCalls.Page first) {
    this.calls = calls;
    this.path = path;
    this.root = first.root();
    this.place = first.place();
    this.behind = first.behind();
  }

  static ChangeFeed open(FeedCalls calls, RemotePath path, Optional<String> place)
      throws SkerryException {
    Optional<FeedCalls.Place> from = Optional.empty();
    if (place.isPresent()) {
      from = Optional.of(FeedCalls.Place.parse(place.get()));
    }
    return new ChangeFeed(calls, path, calls.begin(path, from));
  }

  /// The next events; waits for some.
  ///
  /// @return empty if there were none in this time
  /// @throws SkerryException PLACE_LOST if the next ones are no longer kept, or the access list
  ///   that says whether he may see them is not; STALE if what is watched is gone and everything
  ///   was told; PERMISSION_DENIED if the caller may not go there any more; UNAVAILABLE if no
  ///   server answers: then the next call goes on where this one was
  /// @throws InterruptedException if the thread was interrupted; no event is lost by that
  /// @throws IllegalStateException if the feed is closed, also while this waits
  public List<ChangeEvent> next(Duration timeout) throws SkerryException, InterruptedException {
    begin();
    try {
      long began = System.nanoTime();
      while (true) {
        long left = Math.max(0, timeout.minusNanos(System.nanoTime() - began).toMillis());
        FeedCalls.Page page =
            calls.follow(path, root, place, (int) Math.min(left, WAIT_MILLIS_MAX));
        place = page.place();
        behind = page.behind();
        if (!page.events().isEmpty() || (left == 0 && behind == 0)) {
          return page.events();
        }
      }
    } catch (SkerryException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    } finally {
      end();
    }
  }

  private synchronized void begin() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    requireOpen();
    if (reader != null) {
      throw new IllegalStateException("another thread reads the feed");
    }
    reader = Thread.currentThread();
  }

  private synchronized void end() {
    reader = null;
    if (closed) {
      Thread.interrupted(); // by whoever has closed it
      requireOpen();
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the feed is closed");
    }
  }

  /// Where the next call goes on: give it to {@link FileSystem#watch(String, String)} to do so in
  /// another process, even weeks later.
  public String place() {
    return place.text();
  }

  /// Number of the last event of the namespace that was looked at, for whomever it was.
  public long number() {
    return place.number();
  }

  /// Events of the namespace that were waiting when the service answered last.
  public long behind() {
    return behind;
  }

  /// Ends the feed, and a call that waits.
  @Override
  public synchronized void close() {
    closed = true;
    if (reader != null) {
      reader.interrupt();
    }
  }
}
