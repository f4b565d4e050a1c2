package io.skerry.fuse;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.content.PeriodicCommitter;
import io.skerry.fuse.linux.FatalSignals;
import io.skerry.fuse.linux.FuseDevice;
import io.skerry.fuse.linux.MountFlag;
import io.skerry.fuse.linux.MountPoint;
import io.skerry.fuse.ops.CallerFileSystems;
import io.skerry.fuse.ops.HandoverHandler;
import io.skerry.fuse.ops.KernelCacheInvalidator;
import io.skerry.fuse.ops.OwnerTranslator;
import io.skerry.fuse.ops.RequestDispatcher;
import io.skerry.fuse.ops.WriteBackDispatcher;
import io.skerry.fuse.protocol.FuseServer;
import io.skerry.fuse.protocol.RequestHandler;
import io.skerry.fuse.protocol.Statistics;
import io.skerry.fuse.writeback.WriteBackCache;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A FUSE mount of a cluster directory, served by this process. Thread-safe.
///
/// Requests run as the connection's identity. With `allow_other` they run as the calling user,
/// which requires the identity to have impersonation permission (ADR 0007).
public final class Mount implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final long START_WAIT_SECONDS = 15;

  /// How long files that are still open continue to be served after a lazy unmount.
  private static final Duration UNMOUNT_GRACE_PERIOD = Duration.ofSeconds(10);

  /// How long an unmounted write-back mount waits for the cluster; the default `sessionGrace`.
  private static final Duration BACKGROUND_FLUSH_LIMIT = Duration.ofHours(1);

  private static final Duration SHUTDOWN_FLUSH_LIMIT = Duration.ofSeconds(30);

  private static final String HANDOVER_EFFECT =
      ", the mirror's new primary; locks have ended, and files that were open fail with ESTALE";

  private final Skerry skerry;
  private final WriteBackCache writeBack;
  private final MountPoint mountPoint;
  private final OpenedFiles openFiles;
  private final PeriodicCommitter periodicCommits;
  private final FuseServer server;
  private final Consumer<String> log;

  /// What would otherwise outlive the mount in a process that continues.
  private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();

  private boolean closed;

  /// @param writeBack stays empty unless write-back is enabled
  private record Handlers(
      NamespaceSite site, RequestDispatcher dispatcher, WriteBackCache writeBack) {}

  private Mount(
      Skerry skerry,
      MountPoint mountPoint,
      Handlers handlers,
      FuseServer server,
      Consumer<String> log) {
    this.skerry = skerry;
    this.mountPoint = mountPoint;
    this.openFiles = handlers.dispatcher().openFiles();
    this.writeBack = handlers.writeBack();
    this.periodicCommits = new PeriodicCommitter(openFiles);
    this.server = server;
    this.log = log;
  }

  /// Mounts the directory and returns once it is usable. A stale mount left at `dir` by a dead
  /// process is removed first. A failure leaves nothing mounted, and JVM shutdown closes the mount.
  ///
  /// @param dir canonical absolute path of the mount point
  /// @param timeout how long a request on a soft mount waits for queued changes during an outage
  /// @param log receives warnings and errors
  /// @throws IOException if the source is not a directory in a namespace, `dir` is already mounted,
  ///   or mounting fails
  public static Mount start(
      Skerry skerry, MountOptions options, Path dir, Duration timeout, Consumer<String> log)
      throws IOException {
    HandoverHandler.Root found = HandoverHandler.Root.find(skerry.files(), options.path());
    FileStatus root = found.status();
    if (!root.path().startsWith("/") || root.path().equals("/")) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT,
          root.path(),
          "the list of namespaces cannot be mounted; mount one of them");
    }
    MountPoint mountPoint = vacant(dir, log);
    warnIfUnableToFollow(skerry, root.path().split("/", -1)[1], log);
    CallerFileSystems callers =
        options.flags().contains(MountFlag.ALLOW_OTHER)
            ? CallerFileSystems.multiUser(
                skerry,
                found.site().files(),
                root.path(),
                MountPoint.userId(),
                options.flags().contains(MountFlag.DEFAULT_PERMISSIONS))
            : CallerFileSystems.singleUser(found.site().files(), root.path(), MountPoint.userId());
    var policies = new RequestDispatcher.Policies(options.lookahead(), options.readPolicy());
    var dispatcher = new RequestDispatcher(skerry, callers, root, policies, log);
    Duration waitLimit = options.hard() ? ChronoUnit.FOREVER.getDuration() : timeout;
    var writeBack = new WriteBackCache(dispatcher.nodes(), waitLimit, log);
    var handlers = new Handlers(found.site(), dispatcher, writeBack);
    // Registered first, so that a signal during the mount cannot leave it behind.
    CompletableFuture<Optional<Mount>> started = new CompletableFuture<>();
    Runnable unmount =
        () ->
            started
                .completeOnTimeout(Optional.empty(), START_WAIT_SECONDS, TimeUnit.SECONDS)
                .join()
                .ifPresent(Mount::close);
    Thread hook = new Thread(unmount, "unmount");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      Mount mount = attach(skerry, options, mountPoint, handlers, log);
      mount.cleanups.add(() -> removeHook(hook));
      started.complete(Optional.of(mount));
      return mount;
    } finally {
      if (started.complete(Optional.empty())) {
        removeHook(hook);
      }
    }
  }

  private static MountPoint vacant(Path dir, Consumer<String> log) throws IOException {
    MountPoint mountPoint = new MountPoint(dir);
    if (mountPoint.isStale()) {
      log.accept(dir + ": removing a stale mount left by a dead process");
      mountPoint.unmount(/* lazily= */ true);
    }
    if (mountPoint.isMounted()) {
      throw new IOException(dir + ": already mounted");
    }
    return mountPoint;
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down.
    }
  }

  private static void warnIfUnableToFollow(Skerry skerry, String namespace, Consumer<String> log) {
    try {
      if (skerry.cluster().whoAmI().role().equals(Optional.of(Role.ADMIN))) {
        skerry.cluster().partners().locateNamespaces().namespaces().stream()
            .filter(it -> it.namespace().equals(namespace))
            .flatMap(it -> it.partners().stream())
            .map(it -> "/" + namespace + " to site " + it.name())
            .forEach(it ->
                log.accept(
                    "warning: an administrator's mount does not follow "
                        + it
                        + " in a failover; mount it as a user, with skerry user"
                        + " impersonate for allow_other"));
      }
    } catch (SkerryException e) {
      // The mount works without this advice.
    }
  }

  private static Mount attach(
      Skerry skerry,
      MountOptions options,
      MountPoint mountPoint,
      Handlers handlers,
      Consumer<String> log)
      throws IOException {
    RequestDispatcher dispatcher = handlers.dispatcher();
    RequestHandler next =
        options.flags().contains(MountFlag.WRITEBACK)
            ? new WriteBackDispatcher(dispatcher, handlers.writeBack())
            : dispatcher;
    var handler =
        new HandoverHandler(
            skerry.files(), handlers.site(), dispatcher, new OwnerTranslator(dispatcher, next));
    FuseDevice device = mountPoint.mount(options.source(), options.flags());
    try {
      FuseServer server = new FuseServer(device, options.staleness(), handler, log);
      var invalidator =
          new KernelCacheInvalidator(
              dispatcher.nodes(), dispatcher.dentryLeases(), server.kernelCache());
      CachedFiles.of(handlers.site().files()).setInvalidationListener(invalidator);
      handler.onHandover(site -> {
        log.accept("continuing at site " + site.name() + HANDOVER_EFFECT);
        handlers.writeBack().returnDelegations();
        CachedFiles.of(site.files()).setInvalidationListener(invalidator);
      });
      handlers
          .writeBack()
          .beforeReturn(() -> invalidator.invalidate("", WriteBackDispatcher.DELEGATED_DENTRIES));
      if (options.hard()) {
        server.startKillable(options.threads(), FatalSignals::isKilled);
      } else {
        server.start(options.threads());
      }
      mountPoint.increaseReadAhead();
      Mount mount = new Mount(skerry, mountPoint, handlers, server, log);
      mount.cleanups.add(mountPoint.startWatchdog(log));
      mount.periodicCommits.start(options.commitInterval());
      return mount;
    } catch (IOException | RuntimeException | Error e) {
      try (device) {
        mountPoint.unmount(/* lazily= */ true);
      } catch (IOException unmountFailure) {
        e.addSuppressed(unmountFailure);
      }
      throw e;
    }
  }

  /// Returns whether the file system was unmounted or its connection was aborted.
  public boolean isDisconnected() {
    return server.isDisconnected();
  }

  /// Returns the live request counters.
  public Statistics statistics() {
    return server.statistics();
  }

  /// Blocks until the file system is unmounted and its queued changes have completed.
  ///
  /// @return false if a queued change has failed
  public boolean awaitUnmount() throws InterruptedException {
    CredentialExpiryWarner warner = new CredentialExpiryWarner();
    while (!server.awaitTermination(POLL_INTERVAL)
        && !(server.isDisconnected() && skerry.isWaitingForCluster())) {
      warner.warningIfDue(Instant.now(), skerry.credentialsExpireAt()).ifPresent(log);
    }
    writeBack.close(BACKGROUND_FLUSH_LIMIT);
    return writeBack.errors().summary(_ -> true).isEmpty();
  }

  /// Commits pending writes, unmounts, and stops serving requests. Idempotent.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    periodicCommits.stop();
    writeBack.close(SHUTDOWN_FLUSH_LIMIT);
    boolean committed = runUnlessClusterIsDown(openFiles::commitAll);
    try {
      if (!server.isDisconnected()) {
        mountPoint.unmount(/* lazily= */ true);
      }
      if (!server.awaitTermination(UNMOUNT_GRACE_PERIOD)) {
        log.accept(mountPoint.dir() + ": files are still open; further I/O on them will fail");
      }
    } catch (IOException e) {
      log.accept("cannot unmount: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!committed || !runUnlessClusterIsDown(openFiles::closeAll)) {
      log.accept("the cluster is not responding; any uncommitted writes were lost");
    }
    server.close();
    cleanups.forEach(Runnable::run);
    log.accept("unmounted: " + server.statistics());
  }

  /// Runs a task and returns true, or leaves it behind if a hard mount would wait indefinitely.
  private boolean runUnlessClusterIsDown(Runnable task) {
    Thread thread = Thread.ofPlatform().name("fuse-final-commit").daemon().start(task);
    try {
      while (!thread.join(UNMOUNT_GRACE_PERIOD)) {
        if (skerry.isWaitingForCluster()) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
