package io.skerry.sync.replica;

import io.skerry.sync.Backlog;
import io.skerry.sync.Conflict;
import io.skerry.sync.Direction;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncLoop;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.state.SyncState;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Runs the engine for a replica: checks the binding to the cluster and publishes conflicts.
/// Thread-safe.
final class ReplicaSync implements SyncLoop.Target, SyncListener, Closeable {
  private static final System.Logger LOG = System.getLogger(ReplicaSync.class.getName());
  private static final Duration RENEWAL_CHECK_INTERVAL = Duration.ofMinutes(10);

  /// An operation of the engine.
  interface PairCall<T> {
    T call(SyncPair pair) throws IOException;
  }

  private final RecordStore store;
  private final EventQueue events;
  private final ReplicaEndpoint local;
  private final RemoteRoot remote;
  private final SyncState state;
  private final SyncPair pair;
  private final SyncLoop loop;
  private volatile boolean bound;
  private volatile Instant lastRenewalCheck = Instant.EPOCH;
  private boolean closed;

  ReplicaSync(
      ReplicaDirectory directory,
      ReplicaTree tree,
      EventQueue events,
      RemoteRoot remote,
      ReplicaOptions settings)
      throws IOException {

    this.events = events;
    this.remote = remote;
    store = tree.store();
    local = new ReplicaEndpoint(tree, events);

    String device =
        settings.device().isEmpty() ? "app-" + local.identity().substring(0, 8) : settings.device();
    // No ignore file: it would exempt writes from the guarantee of awaitSynced.
    SyncOptions options =
        new SyncOptions(
            Direction.BOTH,
            settings.conflicts(),
            List.of(),
            "",
            settings.bytesPerSecond(),
            device,
            "cluster",
            true,
            Optional.empty());
    state = directory.openState(store);
    pair = new SyncPair(local, remote.endpoint(), state, options, this);
    loop = new SyncLoop(this, Optional.empty(), new SyncLoop.Observer() {});
  }

  SyncLoop loop() {
    return loop;
  }

  @Override
  public SyncReport sync(Scan scan) throws IOException {
    if (scan != Scan.CHANGES) {
      local.expire(Instant.now());
    }
    return pass(it -> it.sync(scan));
  }

  /// Runs an operation that contacts the cluster.
  SyncReport pass(PairCall<SyncReport> operation) throws IOException {
    if (!bound) {
      remote.bindCluster(store, () -> withPair(SyncPair::remotePosition));
    }
    bound = false; // A pass may fail because a failover or a restore has lost the directory.
    SyncReport report = withPair(operation);
    bound = true;
    renewCertificate();
    return report;
  }

  /// The client's own timer can miss a short run of the application, or a short time online.
  private void renewCertificate() {
    Instant now = Instant.now();
    if (Duration.between(lastRenewalCheck, now).abs().compareTo(RENEWAL_CHECK_INTERVAL) < 0) {
      return;
    }
    lastRenewalCheck = now;
    try {
      remote.renew().run();
    } catch (IOException e) {
      notice("cannot renew the certificate: " + e.getMessage());
    }
  }

  @Override
  public Backlog localBacklog() throws IOException {
    return withPair(SyncPair::localBacklog);
  }

  /// Also queues new conflicts. The loop calls this method after every pass.
  @Override
  public List<Conflict> conflicts() throws IOException {
    return withPair(this::publishConflicts);
  }

  boolean resolve(Conflict conflict, Conflict.Choice choice) throws IOException {
    return withPair(it -> {
      boolean exists = it.conflicts().contains(conflict);
      if (exists) {
        it.resolve(conflict.copy().orElse(conflict.path()), choice);
      }
      publishConflicts(it);
      return exists;
    });
  }

  private List<Conflict> publishConflicts(SyncPair current) throws IOException {
    List<Conflict> conflicts = current.conflicts();
    events.setConflicts(conflicts);
    return conflicts;
  }

  private synchronized <T> T withPair(PairCall<T> operation) throws IOException {
    if (closed) {
      throw RecordStore.closedError();
    }
    return operation.call(pair);
  }

  @Override
  public void watch(Runnable onChange) {
    pair.watch(onChange);
  }

  @Override
  public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
    loop.progress(entries, totalEntries, bytes, totalBytes);
  }

  @Override
  public void notice(String message) {
    LOG.log(System.Logger.Level.WARNING, message);
  }

  @Override
  public void cancel() {
    pair.cancel();
  }

  /// Waits for the current operation and closes the sync state.
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    state.close();
  }
}
