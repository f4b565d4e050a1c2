package io.skerry.fuse;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.fuse.content.WriteBack;
import io.skerry.fuse.linux.FuseDevice;
import io.skerry.fuse.linux.MountFlag;
import io.skerry.fuse.linux.MountPoint;
import io.skerry.fuse.ops.CallerFileSystems;
import io.skerry.fuse.ops.KernelCacheInvalidator;
import io.skerry.fuse.ops.RequestDispatcher;
import io.skerry.fuse.protocol.FuseServer;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/// A directory of a cluster that is mounted over a folder of this machine, by this process. All
/// programs act as the user whose identity connects, or each as its own user if that one may act
/// for others (ADR 0031).
public final class Mount implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);

  /// After the mount was taken away, for programs that still have files open.
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final Skerry skerry;
  private final MountPoint point;
  private final RequestDispatcher files;
  private final WriteBack writeBack;
  private final FuseServer server;
  private final Consumer<String> log;
  private boolean closed;

  private Mount(
      Skerry skerry,
      MountPoint point,
      RequestDispatcher files,
      FuseServer server,
      Consumer<String> log) {
    this.skerry = skerry;
    this.point = point;
    this.files = files;
    this.writeBack = new WriteBack(files.opened());
    this.server = server;
    this.log = log;
  }

  /// Mounts; works when this returns. What a dead process has left mounted there is taken away.
  ///
  /// @param dir absolute, not inside of another path to the same folder
  /// @param log takes lines about what is unusual
  public static Mount start(Skerry skerry, MountOptions options, Path dir, Consumer<String> log)
      throws IOException {
    FileStatus root = skerry.files().stat(options.path());
    if (!root.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, options.path());
    }
    if (!root.path().startsWith("/") || root.path().equals("/")) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT,
          root.path(),
          root.path() + ": the list of namespaces cannot be mounted; mount one of them");
    }
    MountPoint point = new MountPoint(dir);
    if (point.abandoned()) {
      log.accept(dir + ": taking away what a process that is gone has left mounted");
      point.unmount(/* lazily= */ true);
    }
    if (point.mounted()) {
      throw new IOException(dir + ": is mounted already");
    }
    CallerFileSystems callers =
        options.flags().contains(MountFlag.ALLOW_OTHER)
            ? CallerFileSystems.each(skerry, MountPoint.userId())
            : CallerFileSystems.allAsOne(skerry.files());
    RequestDispatcher files =
        new RequestDispatcher(skerry, callers, root, options.lookahead(), log);
    FuseDevice device = point.mount(options.source(), options.flags());
    FuseServer server = new FuseServer(device, options.staleness(), files, log);
    CachedFiles.of(skerry.files())
        .keeper(new KernelCacheInvalidator(files.nodes(), files.lent(), server.memory()));
    try {
      server.start(options.threads());
    } catch (IOException e) {
      point.unmount(/* lazily= */ true);
      device.close();
      throw e;
    }
    point.widenReadAhead();
    point.watch(log);
    Mount mount = new Mount(skerry, point, files, server, log);
    mount.writeBack.start(options.commit());
    return mount;
  }

  /// Waits until somebody has unmounted it.
  public void awaitEnd() throws InterruptedException {
    CredentialExpiryWarner reminder = new CredentialExpiryWarner();
    while (!server.awaitEnd(POLL)) {
      reminder.line(Instant.now(), skerry.accessEnds()).ifPresent(log);
    }
  }

  /// Commits what was written, takes the mount away, and ends. Does nothing the second time.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    writeBack.stop();
    files.commitAll();
    try {
      if (!server.awaitEnd(Duration.ZERO)) {
        point.unmount(/* lazily= */ true);
      }
      if (!server.awaitEnd(GRACE)) {
        log.accept(point.dir() + ": files are still open; their programs are cut off");
      }
    } catch (IOException e) {
      log.accept("cannot be unmounted: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    files.close();
    server.close();
    log.accept("unmounted: " + server.statistics());
  }
}
