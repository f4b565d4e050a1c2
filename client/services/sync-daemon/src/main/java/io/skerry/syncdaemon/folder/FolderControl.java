package io.skerry.syncdaemon.folder;

import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.sync.Cancellation;
import io.skerry.sync.Conflict;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Operates on a synchronized folder whether or not a sync is running. If a [ContinuousSync] holds
/// the folder, that process executes the call after its current pass. Otherwise the call opens the
/// folder itself. One thread makes the calls; any thread may [#cancel] them.
public final class FolderControl {
  /// Connects to the folder's cluster. Called only when a call needs a connection of its own.
  public interface Connector {
    /// Returns a client without caches, which the caller closes.
    Skerry connect() throws IOException;
  }

  private interface Task<T> {
    T run(FolderSync folder) throws IOException;
  }

  private final FolderSettings settings;
  private final ProcessEnvironment user;
  private final Connector connector;
  private final SyncListener listener;
  private final Cancellation waiting = new Cancellation();
  private volatile @Nullable FolderSync open;

  /// Performs no I/O.
  ///
  /// @param settings usually from [FolderSync#enclosing]
  /// @param listener observes the calls that run in this process
  public FolderControl(
      FolderSettings settings,
      ProcessEnvironment user,
      Connector connector,
      SyncListener listener) {
    this.settings = settings;
    this.user = user;
    this.connector = connector;
    this.listener = listener;
  }

  /// Returns the unresolved conflicts. Works offline.
  public List<Conflict> conflicts() throws IOException {
    return offline(new FolderRequest.ListConflicts());
  }

  /// See [FolderSync#resolve]. Works offline.
  ///
  /// @throws IllegalArgumentException unless the path identifies exactly one conflict
  public void resolve(String path, Conflict.Choice choice) throws IOException {
    offline(new FolderRequest.Resolve(path, choice));
  }

  /// See [FolderSync#confirm].
  public SyncReport confirm() throws IOException {
    return decide(new FolderRequest.Decide(false));
  }

  /// See [FolderSync#restoreDeletions].
  public SyncReport restoreDeletions() throws IOException {
    return decide(new FolderRequest.Decide(true));
  }

  /// See [FolderSync#verify]. Takes no lock, so that a running sync continues in the meantime.
  public Verification verify() throws IOException {
    return online(FolderSync.Flag.READ_ONLY, FolderSync::verify);
  }

  /// Aborts the running call and all later ones, which throw `CancellationException`. A request
  /// that was sent to another process may still be executed.
  public void cancel() {
    waiting.cancel();
    FolderSync folder = open;
    if (folder != null) {
      folder.cancel();
    }
  }

  private <T> Optional<T> send(FolderRequest<T> request) throws IOException {
    return waiting.cancellable(() -> ControlChannel.send(settings.folder(), user, request));
  }

  private SyncReport decide(FolderRequest.Decide request) throws IOException {
    Optional<SyncReport> report = send(request);
    return report.isPresent() ? report.get() : online(FolderSync.Flag.EXISTING, request::execute);
  }

  private <T> T offline(FolderRequest<T> request) throws IOException {
    Optional<T> result = send(request);
    if (result.isPresent()) {
      return result.get();
    }
    try (FolderSync folder = FolderSync.openOffline(settings, listener, user)) {
      return request.execute(folder);
    }
  }

  private <T> T online(FolderSync.Flag flag, Task<T> task) throws IOException {
    try (Skerry client = connector.connect();
        FolderSync folder = FolderSync.open(client, settings, Set.of(flag), listener, user)) {
      open = folder;
      waiting.checkCancelled();
      return task.run(folder);
    } finally {
      open = null;
    }
  }
}
