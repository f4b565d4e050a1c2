package io.skerry.sync.internal.cluster;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;

/// Long-polls the change feed until its thread is interrupted, and reconnects after failures.
record FeedWatcher(FileSystem files, String root, Runnable onChange) implements Runnable {
  private static final long RETRY_MILLIS = 1_000;

  /// How often to look for changes that have no event, such as a renamed ancestor of the root.
  private static final Duration RECHECK = Duration.ofSeconds(30);

  @Override
  public void run() {
    ErrorCode failure = null;
    try {
      while (!Thread.currentThread().isInterrupted()) {
        try (ChangeFeed feed = files.watch(root)) {
          failure = null;
          onChange.run(); // changes before the feed was opened
          follow(feed);
        } catch (SkerryException e) {
          if (failure != e.errorCode() && !Thread.currentThread().isInterrupted()) {
            onChange.run();
          }
          failure = e.errorCode();
          Thread.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException | IllegalStateException e) {
      // The endpoint or the client was closed.
    }
  }

  /// Returns when the feed must be opened again.
  private void follow(ChangeFeed feed) throws SkerryException, InterruptedException {
    PosixUser user = feed.user();
    while (feed.isComplete() && feed.user().equals(user)) {
      List<ChangeEvent> events = feed.next(RECHECK);
      if (!events.isEmpty()) {
        onChange.run();
      }
      if (events.isEmpty() || events.stream().anyMatch(event -> event.path().equals(root))) {
        try (ChangeFeed current = files.watch(root)) {
          if (!current.root().equals(feed.root())) {
            return;
          }
        }
      }
    }
  }
}
