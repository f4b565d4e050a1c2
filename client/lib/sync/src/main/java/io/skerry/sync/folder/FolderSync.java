package io.skerry.sync.folder;

import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.LocalHost;
import io.skerry.proto.types.ShellCommand;
import io.skerry.sync.Backlog;
import io.skerry.sync.Conflict;
import io.skerry.sync.Direction;
import io.skerry.sync.MassDeletion;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncLoop;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/// Synchronizes a local folder with a directory in a cluster. Thread-safe; passes run one at a
/// time. To synchronize continuously, pass it to a [SyncLoop].
///
/// ```java
/// var settings = FolderSettings.of(Path.of("notes"), "/demo/notes", "laptop");
/// var user = ProcessEnvironment.ofProcess();
/// try (var sync = FolderSync.open(client, settings, Set.of(), SyncListener.NONE, user)) {
///   boolean agreed = sync.syncOnce(MassDeletion.HOLD).isComplete();
/// }
/// ```
///
/// The first use creates a missing side and binds the folder to its cluster and path. Methods that
/// need the cluster throw [OfflineException] while it is unreachable, and can be called again.
public final class FolderSync implements SyncLoop.Target, Closeable {
  /// The directory in the root of a folder that marks it as synchronized. The state itself is in
  /// the user's state directory.
  public static final String STATE_DIRECTORY = TreePath.STATE_DIRECTORY;

  private static final int SEARCH_BY_OTHERS = 011;
  private static final int WRITE_BY_OTHERS = 022;

  /// Modifies [#open].
  public enum Flag {
    /// Starts as on first use, possibly with another target. The next pass deletes nothing.
    RESET,
    /// Fails unless the folder is already bound, so that an empty mount point is never filled.
    EXISTING,
    /// Creates, changes and locks nothing. Allows only [#dryRun] and [#verify].
    READ_ONLY
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private final FolderSettings settings;
  private final Path folder;
  private final FolderState home;
  private final Set<Flag> flags;
  private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();
  private final @Nullable ClusterEndpoint cluster;
  private final @Nullable Skerry client;
  private final SyncListener listener;
  private final SyncPair pair;
  private volatile Optional<FolderBinding> binding = Optional.empty();
  private boolean createdFolder;
  private boolean connected;

  private FolderSync(
      @Nullable Skerry client,
      FolderSettings settings,
      Set<Flag> flags,
      SyncListener listener,
      ProcessEnvironment user)
      throws IOException {
    this.client = client;
    this.listener = listener;
    this.settings = settings;
    this.folder = settings.folder();
    this.home = new FolderState(folder, user);
    this.flags = Set.copyOf(flags);
    cluster = client == null ? null : own(new ClusterEndpoint(client, settings.path()));
    try {
      boolean exists = LocalRoot.exists(folder);
      LocalRoot.requireDistinct(folder, settings.path());
      LocalRoot.requireSeparate(folder, settings.subtrees(), user);
      readBinding();
      if (!exists && client != null) {
        createFolder(client);
      }
      pair = flags.contains(Flag.READ_ONLY) ? openReadOnly() : openLocked();
    } catch (IOException | RuntimeException e) {
      try {
        close();
      } catch (IOException suppressed) {
        e.addSuppressed(suppressed);
      }
      throw e;
    }
  }

  /// Opens and locks a folder. Contacts the cluster only if the folder has to be created.
  ///
  /// @param client remains open after [#close]
  /// @param user locates the user's own files, which include the folder's state
  /// @throws io.skerry.sync.FolderBusyException if another sync has the folder open
  /// @throws IOException if the folder is bound to another path, has a state that this user did not
  ///   create, or overlaps the user's Skerry files, or if neither side exists
  public static FolderSync open(
      Skerry client,
      FolderSettings settings,
      Set<Flag> flags,
      SyncListener listener,
      ProcessEnvironment user)
      throws IOException {
    return new FolderSync(client, settings, flags, listener, user);
  }

  /// Opens and locks a bound folder for [#conflicts], [#resolve] and [#localBacklog].
  ///
  /// @param settings from [#lastSettings]
  public static FolderSync openOffline(
      FolderSettings settings, SyncListener listener, ProcessEnvironment user) throws IOException {
    return new FolderSync(null, settings, Set.of(Flag.EXISTING), listener, user);
  }

  /// Returns the settings of a folder's last run, or empty if it is not bound.
  public static Optional<FolderSettings> lastSettings(Path folder, ProcessEnvironment user)
      throws IOException {
    return Files.isDirectory(folder)
        ? FolderBinding.read(new FolderState(folder, user)).map(FolderBinding::settings)
        : Optional.empty();
  }

  /// Returns the last settings of the folder that is or contains `path`, or empty if there is none.
  ///
  /// @param path an absolute path, which need not exist
  public static Optional<FolderSettings> enclosing(Path path, ProcessEnvironment user)
      throws IOException {
    for (Path at = path; at != null; at = at.getParent()) {
      Optional<FolderSettings> settings = lastSettings(at, user);
      if (settings.isPresent()) {
        return settings;
      }
    }
    return Optional.empty();
  }

  /// Returns the directory in which a folder's replaced and deleted files are retained, or empty if
  /// the folder has no state.
  public static Optional<Path> keptDirectory(Path folder, ProcessEnvironment user)
      throws IOException {
    return new FolderState(folder, user).find().map(state -> state.resolve(FolderState.KEPT));
  }

  /// Returns the device name of a folder's last run, or else the host name.
  public static String defaultDevice(Path folder, ProcessEnvironment user) throws IOException {
    return lastSettings(folder, user).map(FolderSettings::device).orElseGet(LocalHost::name);
  }

  private <T extends Closeable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  /// Registers a cleanup for a first use that never reaches the cluster directory.
  private void unlessBound(Closeable cleanup) {
    resources.push(() -> {
      if (binding.isEmpty()) {
        cleanup.close();
      }
    });
  }

  private ClusterEndpoint cluster() throws OfflineException {
    if (cluster == null) {
      throw OfflineEndpoint.failure();
    }
    return cluster;
  }

  private void readBinding() throws IOException {
    Optional<FolderBinding> stored = FolderBinding.read(home);
    if (stored.isEmpty() && flags.contains(Flag.EXISTING)) {
      throw lostState();
    }
    binding = flags.contains(Flag.RESET) ? Optional.empty() : stored;
    String path = binding.map(FolderBinding::settings).orElse(settings).path();
    if (!path.equals(settings.path())) {
      throw new IOException(
          "%s is synchronized with %s; use --reset to merge it with %s instead"
              .formatted(folder, path, settings.path()));
    }
  }

  private void createFolder(Skerry client) throws IOException {
    if (settings.direction() == Direction.UP) {
      throw new NoSuchFileException(folder.toString());
    }
    if (!cluster().exists()) {
      throw new IOException(
          "neither the local folder %s nor the cluster directory %s exists"
              .formatted(folder, settings.path()));
    }
    if (!flags.contains(Flag.READ_ONLY)) {
      createdFolder = true;
      LocalRoot.create(
          folder,
          client.files().stat(settings.path(), LinkPolicy.FOLLOW),
          created -> unlessBound(() -> Files.deleteIfExists(created)));
    }
  }

  private SyncPair openLocked() throws IOException {
    boolean unmarked = Files.notExists(home.marker(), LinkOption.NOFOLLOW_LINKS);
    FolderEndpoint local = own(home.open(settings.device(), listener::notice));
    readBinding(); // again, under the lock
    if (unmarked) {
      unlessBound(() -> AbandonedStates.deleteTree(local.stateDirectory()));
      unlessBound(() -> AbandonedStates.deleteTree(home.marker()));
    }
    AbandonedStates.expire(home);
    SyncState state =
        own(
            SyncState.open(
                local.stateDirectory().resolve(FolderState.DATABASE), RecordCipher.NONE));
    if (state.wasDamaged()) {
      listener.notice("the sync state was damaged");
    }
    Endpoint remote = cluster == null ? new OfflineEndpoint() : cluster;
    return new SyncPair(
        local, remote, state, settings.options().withDisk(folder, home.user()), listener);
  }

  private SyncPair openReadOnly() throws IOException {
    Optional<Path> directory = home.find();
    Endpoint local = own(FolderEndpoint.openReadOnly(folder, home.backend(), directory));
    Endpoint remote = binding.isPresent() ? cluster() : cluster().missingAsEmpty();
    SyncState state =
        binding.isPresent()
            ? copyState(directory.orElseThrow(this::lostState))
            : SyncState.inMemory();
    resources.push(state);
    return new SyncPair(
        local, remote, state, settings.options().withDisk(folder, home.user()), listener);
  }

  /// SQLite writes to a database's directory even to read it.
  private SyncState copyState(Path directory) throws IOException {
    Path copy = Files.createTempDirectory("skerry-sync");
    resources.push(() -> AbandonedStates.deleteTree(copy));
    for (String name : List.of(FolderState.DATABASE, FolderState.DATABASE + "-wal")) {
      if (Files.exists(directory.resolve(name))) {
        Files.copy(directory.resolve(name), copy.resolve(name));
      }
    }
    return SyncState.open(copy.resolve(FolderState.DATABASE), RecordCipher.NONE);
  }

  private IOException lostState() {
    return new IOException(
        folder + " has no sync state; mount its disk, or run skerry sync on it once to start over");
  }

  /// Returns the settings that the folder was opened with.
  public FolderSettings settings() {
    return settings;
  }

  /// Checks the cluster directory or, on first use, creates it and binds the folder to it. Passes
  /// call this themselves. The binding follows the handovers of a mirrored namespace.
  ///
  /// @throws IOException if the folder is bound to another cluster, or the directory is unusable
  public synchronized void connect() throws IOException {
    if (connected && !hasMoved()) {
      return;
    }
    FolderBinding current = new FolderBinding(cluster().clusterId(), settings);
    String bound = binding.orElse(current).clusterId();
    boolean writable = !flags.contains(Flag.READ_ONLY);
    boolean uploads = writable && settings.direction() != Direction.DOWN;
    if (!bound.equals(current.clusterId())
        && !cluster().follow(bound, current.clusterId(), uploads)) {
      throw new IOException(
          "%s is synchronized with another cluster (%s); select it, or use --reset to switch"
              .formatted(folder, bound));
    }
    boolean firstUse = binding.isEmpty() && !createdFolder;
    if (!cluster().exists()) {
      if (binding.isPresent()) {
        if (!(uploads && cluster().recreateLostRoot(pair.remotePosition()))) {
          throw vanished();
        }
      } else if (settings.direction() == Direction.DOWN) {
        throw new NoSuchFileException(settings.path());
      } else if (writable) {
        cluster().createRoot(LocalRoot.mode(folder), LocalRoot.isPrivate(folder));
      }
    }
    if (writable && !binding.equals(Optional.of(current))) {
      if (binding.isEmpty()) {
        cluster().identity(); // never bind to an inaccessible directory
        pair.reset();
      }
      current.write(home.claimed().orElseThrow(this::lostState));
      binding = Optional.of(current);
    }
    if (writable) {
      warnIfOnlyLocallyPrivate(firstUse);
    }
    connected = true;
  }

  /// Returns whether a pass has followed a handover that the binding does not reflect yet.
  private boolean hasMoved() throws OfflineException {
    Optional<String> last = cluster().lastClusterId();
    return last.isPresent()
        && binding.isPresent()
        && !last.equals(binding.map(FolderBinding::clusterId));
  }

  private synchronized void reconnect() throws IOException {
    connected = false;
    connect();
  }

  /// The roots keep their own permissions, because other users may share the cluster directory.
  ///
  /// @param firstUse whether a folder that the user has created is being bound
  private void warnIfOnlyLocallyPrivate(boolean firstUse) throws IOException {
    if (client == null || settings.direction() == Direction.DOWN || !LocalRoot.isPrivate(folder)) {
      return;
    }
    FileStatus root = client.files().stat(settings.path(), LinkPolicy.FOLLOW);
    boolean shared = !root.isPrivate() && cluster().isShared("");
    if (!shared && (root.mode() & SEARCH_BY_OTHERS) == 0) {
      return;
    }
    if (!shared
        && !root.hasAcl()
        && (root.mode() & WRITE_BY_OTHERS) == 0
        && cluster().isOwner(root)) {
      listener.notice(
          "%s is private, but %s is not; to restrict it, run: %s"
              .formatted(
                  folder,
                  settings.path(),
                  ShellCommand.of("skerry chmod 700 %s", settings.path())));
    } else if (firstUse) {
      listener.notice(
          "%s is private, but %s is shared: other users can read what you put in it"
              .formatted(folder, settings.path()));
    }
  }

  private IOException vanished() {
    return new IOException(
        settings.path()
            + " no longer exists; restore it, or use --reset to upload the folder again");
  }

  private <T> T online(Call<T> call) throws IOException {
    connect();
    try {
      return call.run();
    } catch (OfflineException | InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      if (binding.isEmpty() || cluster().exists()) {
        throw e;
      }
      reconnect(); // Fails unless a failover or a restore has lost the directory.
      return call.run();
    }
  }

  private SyncPair writablePair() {
    if (flags.contains(Flag.READ_ONLY)) {
      throw new IllegalStateException(folder + " was opened read-only");
    }
    return pair;
  }

  @Override
  public SyncReport sync(Scan scan) throws IOException {
    return online(() -> writablePair().sync(scan));
  }

  /// Reports what a pass would do.
  public SyncReport dryRun() throws IOException {
    return online(pair::dryRun);
  }

  /// Runs a single pass whose report the caller shows to the user. It waits up to 30 seconds for
  /// files that are still being written. Failures of single paths are in the report.
  public SyncReport syncOnce(MassDeletion decision) throws IOException {
    return online(() -> writablePair().syncOnce(decision));
  }

  /// Runs a pass that carries out the changes that the last pass reported as DELETION or EXPOSED,
  /// and no others that need confirmation.
  public SyncReport confirm() throws IOException {
    return online(writablePair()::confirm);
  }

  /// Runs a pass that undoes the deletions that the last pass reported, by copying the files back.
  public SyncReport restoreDeletions() throws IOException {
    return online(writablePair()::restoreDeletions);
  }

  /// Reads both sides completely and compares their hashes.
  public Verification verify() throws IOException {
    return online(pair::verify);
  }

  @Override
  public Backlog localBacklog() throws IOException {
    return pair.localBacklog();
  }

  @Override
  public List<Conflict> conflicts() throws IOException {
    return pair.conflicts();
  }

  /// Settles a conflict. Works offline; the next pass propagates the result.
  ///
  /// @param path the contested path or its conflict copy, relative to the folder
  /// @throws IllegalArgumentException unless the path identifies exactly one conflict
  public void resolve(String path, Conflict.Choice choice) throws IOException {
    writablePair().resolve(path, choice);
  }

  @Override
  public void watch(Runnable onChange) {
    pair.watch(onChange);
  }

  @Override
  public void cancel() {
    pair.cancel();
  }

  /// Releases the folder. No other call may be in progress.
  @Override
  public void close() throws IOException {
    Closeable newest = resources.poll();
    if (newest != null) {
      try {
        newest.close();
      } finally {
        close();
      }
    }
  }
}
