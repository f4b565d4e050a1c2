package io.skerry.metadata.group;

import io.skerry.metadata.model.Table;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Caches a snapshot of the local root group replica and reloads it when its rows may have changed.
/// Also tracks when a quorum last confirmed the replica. Thread-safe.
public final class RootGroupCache {
  /// Interval between quorum checks.
  public static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  /// After this long without quorum contact, the server may have missed a permission revocation.
  public static final Duration MAX_STALENESS = Duration.ofSeconds(30);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);

  /// Excludes the tables that change often and are not part of a snapshot.
  private static final Set<Table> TABLES =
      EnumSet.complementOf(EnumSet.of(Table.SYNC_JOB, Table.ACTIVITY, Table.PARTNER_TOKEN));

  private final GroupReplica root;
  private final InstantSource clock;
  private final TableChanges changes = new TableChanges(TABLES);
  private final CachedScans scans = new CachedScans(changes);
  private final WithdrawnShares shares = new WithdrawnShares();
  private final ReplayGate replayGate = new ReplayGate();
  private volatile @Nullable RootGroupSnapshot cached;
  private volatile long confirmedAtNanos;

  public RootGroupCache(GroupReplica root, InstantSource clock) {
    this.root = root;
    this.clock = clock;
    this.confirmedAtNanos = System.nanoTime();
    root.onApplying(changes::add);
  }

  private boolean isValidAt(RootGroupSnapshot snapshot, long index) {
    return snapshot.index() == index || changes.isUnchanged(snapshot.index(), index);
  }

  /// Returns the locally applied state.
  public RootGroupSnapshot current() {
    return currentIfCached().orElseGet(() -> loadAtLeast(root.appliedIndex()));
  }

  /// Callers that wait here share one load.
  private synchronized RootGroupSnapshot loadAtLeast(long index) {
    RootGroupSnapshot loaded = cached;
    return loaded != null && index <= loaded.index() && loaded.index() <= root.appliedIndex()
        ? loaded
        : root.readApplied(this::load);
  }

  /// Returns the cached snapshot if it matches the applied index. Does not read the store.
  public Optional<RootGroupSnapshot> currentIfCached() {
    return Optional.ofNullable(cached).filter(snapshot -> isValidAt(snapshot, root.appliedIndex()));
  }

  /// Returns the latest committed state, using a blocking linearizable read.
  public RootGroupSnapshot readLinearizable()
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<View> pending = root.linearizableView();
    try {
      View view = pending.get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      confirmedAtNanos = System.nanoTime();
      return load(view);
    } finally {
      // A view that arrives after a timeout or an interrupt would keep the database open.
      var _ = pending.thenAccept(View::close);
    }
  }

  /// Returns whether [#current] was confirmed recently enough to be used for authorization.
  public boolean isFresh() {
    return System.nanoTime() - confirmedAtNanos < MAX_STALENESS.toNanos();
  }

  public ReplayGate replayGate() {
    return replayGate;
  }

  /// Returns the time left in a node's maintenance window, during which it is not marked out.
  public Duration remainingMaintenance(int node) {
    long now = clock.millis();
    return current()
        .topology()
        .node(node)
        .map(known -> known.remainingMaintenance(now))
        .orElse(Duration.ZERO);
  }

  /// Returns the remaining pause of a background job, or zero if it is not paused.
  public Duration remainingPause(Job job) {
    return current().remainingPause(job, clock.millis());
  }

  public boolean isPaused(Job job) {
    return !remainingPause(job).isZero() || current().rollback().pauses(job);
  }

  private synchronized RootGroupSnapshot load(View view) {
    RootGroupSnapshot previous = cached;
    if (previous != null && isValidAt(previous, view.index())) {
      return previous;
    }
    RootGroupSnapshot snapshot =
        new RootGroupSnapshot(view.index(), scans.readerOf(view), shares.catchUp(view), replayGate);
    cached = snapshot;
    return snapshot;
  }
}
