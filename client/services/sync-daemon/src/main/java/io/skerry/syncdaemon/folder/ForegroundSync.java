package io.skerry.syncdaemon.folder;

import io.skerry.client.Skerry;
import io.skerry.client.spi.FailureText;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a [ContinuousSync] for a user who is watching. A failure before the first pass is usually a
/// mistake in the settings and is thrown. After a later one, the folder is opened again.
/// Thread-safe.
public final class ForegroundSync {
  private static final long REOPEN_DELAY_SECONDS = 10;

  private final Skerry client;
  private final ContinuousSync.Folder folder;
  private final Optional<Duration> every;
  private final ContinuousSync.Listener listener;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable ContinuousSync current;

  /// Takes the arguments of [ContinuousSync]. Performs no I/O.
  public ForegroundSync(
      Skerry client,
      ContinuousSync.Folder folder,
      Optional<Duration> every,
      ContinuousSync.Listener listener) {
    this.client = client;
    this.folder = folder;
    this.every = every;
    this.listener = listener;
  }

  /// Runs on the calling thread until [#stop] or an interrupt. Call it once.
  ///
  /// @param retrying receives the reason for each failure that will be retried
  /// @throws IOException if the sync fails before its first pass
  public void run(Consumer<String> retrying) throws IOException {
    ContinuousSync.Folder next = folder;
    boolean hasPassed = false;
    do {
      String failure;
      try (var sync = new ContinuousSync(client, next, every, listener)) {
        current = sync;
        if (stopped.getCount() > 0) {
          sync.run();
        }
        hasPassed |= sync.hasPassed();
        failure = sync.status().message();
      } catch (IOException e) {
        failure = FailureText.describe(e);
      }
      if (awaitStop(0)) {
        return;
      }
      if (!hasPassed) {
        throw new IOException(failure);
      }
      retrying.accept(failure);
      next =
          new ContinuousSync.Folder(
              folder.settings(), Set.of(FolderSync.Flag.EXISTING), folder.user());
    } while (!awaitStop(REOPEN_DELAY_SECONDS));
  }

  private boolean awaitStop(long seconds) {
    try {
      return stopped.await(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /// Makes [#run] return, without waiting for it.
  public void stop() {
    stopped.countDown();
    ContinuousSync running = current;
    if (running != null) {
      running.stop();
    }
  }
}
