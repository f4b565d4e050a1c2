package io.skerry.syncdaemon.folder;

import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.sync.Backlog;
import io.skerry.sync.Conflict;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncLoop;
import io.skerry.sync.SyncReport;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Keeps one folder synchronized, and serves the commands that other processes send to it.
/// Thread-safe.
public final class ContinuousSync implements Closeable {
  private static final long LARGE_PASS_CHANGES = 10_000;

  /// Observes the passes and the status. Calls come from any thread and must return quickly.
  public interface Listener extends SyncListener, SyncLoop.Observer {
    /// Reports all unresolved conflicts after a pass, including those that other devices found.
    default void unresolved(List<Conflict> conflicts) {}

    /// Reports each pass that ends with an exception, also while offline.
    default void failed(Throwable failure) {}
  }

  /// The arguments of [FolderSync#open].
  public record Folder(
      FolderSettings settings, Set<FolderSync.Flag> flags, ProcessEnvironment user) {}

  private final Listener listener;
  private final ProcessEnvironment user;
  private final FolderSync folder;
  private final SyncLoop loop;
  private final ConnectionMonitor monitor;
  private volatile boolean passRunning;
  private volatile boolean hasPassed;

  /// Opens and locks the folder, also while offline.
  ///
  /// @param client has no caches. The caller closes it and renews its certificate.
  /// @param every the interval between passes; empty to watch both sides
  public ContinuousSync(Skerry client, Folder target, Optional<Duration> every, Listener listener)
      throws IOException {
    this.listener = listener;
    user = target.user();
    Forwarder forwarder = new Forwarder();
    folder = FolderSync.open(client, target.settings(), target.flags(), forwarder, target.user());
    loop = new SyncLoop(new MonitoredFolder(), every, forwarder);
    monitor =
        new ConnectionMonitor(
            client.files(),
            target.settings().path(),
            () -> every.isEmpty() || passRunning,
            this::connectionChanged);
  }

  /// Runs passes on the calling thread until [#stop], an interrupt or the state FAILED, after which
  /// the folder must be opened again because its disk may have been remounted. Call it once.
  public void run() {
    Thread probes = Thread.ofPlatform().daemon().name("sync-monitor").start(monitor);
    try (var _ =
        ControlChannel.listen(folder.settings().folder(), user, this::serve, listener::notice)) {
      try {
        monitor.awaitFirstProbe(); // so that an offline start shows its backlog at once
        loop.run();
      } finally {
        probes.interrupt();
        folder.cancel(); // ends the commands in progress
      }
    }
  }

  private <T> T serve(FolderRequest<T> request) throws IOException {
    try {
      return request.execute(folder);
    } finally {
      if (!(request instanceof FolderRequest.ListConflicts)) {
        loop.wake();
      }
    }
  }

  /// Makes [#run] return, without waiting for it.
  public void stop() {
    loop.stop();
  }

  /// Returns whether a pass has run to its end.
  boolean hasPassed() {
    return hasPassed;
  }

  SyncStatus status() {
    SyncStatus status = loop.status();
    return monitor
        .outage()
        .map(it -> status.withState(SyncStatus.State.OFFLINE, it))
        .orElse(status);
  }

  private synchronized void publish() {
    SyncStatus status = status();
    listener.status(status);
    if (status.state() == SyncStatus.State.FAILED) {
      loop.stop();
    }
  }

  private void connectionChanged() {
    publish();
    loop.wake();
  }

  /// Releases the folder. Call it after [#run] has returned.
  @Override
  public void close() throws IOException {
    folder.close();
  }

  /// Skips passes that would only wait for a timeout, during which they would block commands.
  private final class MonitoredFolder implements SyncLoop.Target {
    @Override
    public SyncReport sync(Scan scan) throws IOException {
      try {
        Optional<String> outage = monitor.outage();
        if (outage.isPresent()) {
          throw new OfflineException(outage.get(), null);
        }
        passRunning = true;
        return folder.sync(scan);
      } catch (IOException | RuntimeException e) {
        listener.failed(e);
        throw e;
      } finally {
        passRunning = false;
      }
    }

    @Override
    public Backlog localBacklog() throws IOException {
      return folder.localBacklog();
    }

    @Override
    public List<Conflict> conflicts() throws IOException {
      List<Conflict> conflicts = folder.conflicts();
      listener.unresolved(conflicts);
      return conflicts;
    }

    @Override
    public void watch(Runnable onChange) {
      folder.watch(onChange);
    }

    @Override
    public void cancel() {
      folder.cancel();
    }
  }

  private final class Forwarder implements Listener {
    @Override
    public void changed(Change change) {
      listener.changed(change);
    }

    @Override
    public void conflict(Conflict conflict) {
      listener.conflict(conflict);
    }

    @Override
    public void notice(String message) {
      listener.notice(message);
    }

    @Override
    public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
      loop.progress(entries, totalEntries, bytes, totalBytes);
      listener.progress(entries, totalEntries, bytes, totalBytes);
    }

    @Override
    public void passed(SyncReport report) {
      hasPassed = true;
      listener.passed(report);
      if (report.uploaded().changes() + report.downloaded().changes() >= LARGE_PASS_CHANGES) {
        System.gc(); // otherwise the idle process keeps its peak heap for over a minute
      }
    }

    @Override
    public void status(SyncStatus status) {
      publish();
    }
  }
}
