package io.skerry.mirror.service;

import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.rounds.Rounds;
import io.skerry.sync.Cancellation;
import io.skerry.sync.SyncReport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Runs one mirror link: copies changes, executes the requests of `MirrorOperations`, renews its
/// certificates and reports to both clusters. It makes only outbound connections, and the process
/// may end at any time. One thread runs the service; any thread may [#stop] it.
public final class MirrorService implements Closeable {
  private static final long RETRY_MILLIS = 2_000;

  /// Why [#run] returned.
  public enum Exit {
    STOPPED,
    /// The link was deleted, and its directory has been removed.
    DELETED,
    /// Both credentials were revoked or replaced. Do not restart.
    SUPERSEDED
  }

  private interface SessionCall<T> {
    T run(LinkSession session) throws IOException, InterruptedException;
  }

  private final LinkDirectory directory;
  private final FileChannel lock;
  private final Consumer<String> log;
  private final Cancellation caller = new Cancellation();
  private volatile boolean stopped;
  private volatile Optional<LinkSession> current = Optional.empty();

  private MirrorService(LinkDirectory directory, FileChannel lock, Consumer<String> log) {
    this.directory = directory;
    this.lock = lock;
    this.log = log;
  }

  /// Locks a link's directory until [#close]. Contacts no server.
  ///
  /// @param log receives one line per notable event, from any thread
  /// @throws IOException if the directory is damaged, or another service holds it
  public static MirrorService open(Path linkDirectory, Consumer<String> log) throws IOException {
    return tryOpen(linkDirectory, log)
        .orElseThrow(() ->
            new IOException("another process is already running the mirror in " + linkDirectory));
  }

  public static Optional<MirrorService> tryOpen(Path path, Consumer<String> log)
      throws IOException {
    LinkDirectory directory = LinkDirectory.read(path);
    FileChannel channel =
        FileChannel.open(
            path.resolve(LinkDirectory.LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      locked = channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      // A service in this process holds it.
    } finally {
      if (!locked) {
        channel.close();
      }
    }
    return locked ? Optional.of(new MirrorService(directory, channel, log)) : Optional.empty();
  }

  /// Runs the link on the calling thread, and retries after every failure.
  public Exit run() {
    String lastFailure = "";
    while (!stopped && !Thread.currentThread().isInterrupted()) {
      long delay = lastFailure.isEmpty() ? 0 : RETRY_MILLIS;
      try {
        Optional<Exit> exit = inSession(delay, session -> session.run(() -> stopped));
        if (exit.equals(Optional.of(Exit.DELETED))) {
          directory.delete();
        }
        if (exit.isPresent()) {
          return exit.get();
        }
      } catch (IOException e) {
        if (!stopped && !LinkFailures.describe(e).equals(lastFailure)) {
          lastFailure = LinkFailures.describe(e);
          log.accept(lastFailure);
        }
      }
    }
    return Exit.STOPPED;
  }

  /// Executes the pending requests and one round, regardless of the link's interval. The periodic
  /// verification is left to [#run].
  ///
  /// @throws IOException unless the sides then agree, for example because the link is paused, a
  ///   cluster is unreachable or a path failed
  public SyncReport runOnce() throws IOException {
    SyncReport report =
        once(true)
            .orElseThrow(() -> new IOException("mirror " + directory.name() + " was deleted"));
    Rounds.requireNone(report.problems());
    return report;
  }

  /// Executes the pending requests, or completes the deletion of the link.
  public void serveRequests() throws IOException {
    once(false);
  }

  private Optional<SyncReport> once(boolean round) throws IOException {
    AtomicBoolean deleted = new AtomicBoolean();
    Optional<SyncReport> report =
        inSession(
            0,
            session -> {
              session.awaitContact();
              deleted.set(session.endIfDeleted());
              return deleted.get() ? Optional.empty() : session.runOnce(round);
            });
    if (deleted.get()) {
      directory.delete();
    } else {
      // The background renewal may not have finished in a short run.
      LinkDirectory latest = LinkDirectory.read(directory.path());
      IdentityRenewer.renewIfDue(latest.local().config());
      IdentityRenewer.renewIfDue(latest.remote().config());
    }
    return report;
  }

  private <T> T inSession(long delayMillis, SessionCall<T> call) throws IOException {
    try {
      return caller.cancellable(() -> {
        try {
          Thread.sleep(delayMillis);
          return connect(LinkDirectory.read(directory.path()), call);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("the mirror service was interrupted");
        }
      });
    } catch (CancellationException e) {
      throw new IOException(
          "mirror %s was %s"
              .formatted(
                  directory.name(),
                  stopped ? "stopped" : "paused, changed or taken over during the round"),
          e);
    }
  }

  private <T> T connect(LinkDirectory link, SessionCall<T> call)
      throws IOException, InterruptedException {
    List<ClientConfig> configs = List.of(link.local().config(), link.remote().config());
    List<IdentityRenewer> renewers =
        configs.stream().map(it -> IdentityRenewer.start(it, log)).toList();
    try (Skerry local = Skerry.connect(configs.get(0));
        Skerry remote = Skerry.connect(configs.get(1));
        LinkSession session =
            new LinkSession(
                new Link(
                    link,
                    new LinkSide(local, link.local().namespace(), link.id()),
                    new LinkSide(remote, link.remote().namespace(), link.id()),
                    log))) {
      current = Optional.of(session);
      session.start();
      return call.run(session);
    } finally {
      current = Optional.empty();
      renewers.forEach(IdentityRenewer::close);
    }
  }

  /// Makes [#run] return and [#runOnce] fail. Does not wait for that.
  public void stop() {
    stopped = true;
    current.ifPresent(LinkSession::cancel);
    caller.cancel();
  }

  /// Releases the directory. Call it after [#run] has returned.
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
