package io.skerry.metadata.group;

import io.skerry.metadata.model.Job;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Caches a snapshot of the local root group replica and reloads it when the applied index changes.
/// Also tracks when a quorum last confirmed the replica. Thread-safe.
public final class RootGroupCache {
  /// Interval between quorum checks.
  public static final Duration PROBE = Duration.ofSeconds(5);

  /// After this long without quorum contact, the server may have missed a permission revocation.
  public static final Duration TRUSTED_FOR = Duration.ofSeconds(30);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);

  private final GroupReplica root;
  private final InstantSource clock;
  private volatile @Nullable RootGroupSnapshot cached;
  private volatile long confirmedAtNanos;

  public RootGroupCache(GroupReplica root, InstantSource clock) {
    this.root = root;
    this.clock = clock;
    this.confirmedAtNanos = System.nanoTime();
  }

  /// Returns the locally applied state.
  public RootGroupSnapshot current() {
    Optional<RootGroupSnapshot> ready = ready();
    if (ready.isPresent()) {
      return ready.get();
    }
    try (View view = root.appliedView()) {
      return keep(view);
    }
  }

  /// Returns the cached snapshot if it matches the applied index. Does not read the store.
  public Optional<RootGroupSnapshot> ready() {
    return Optional.ofNullable(cached).filter(rows -> rows.index() == root.appliedIndex());
  }

  /// Returns the latest committed state, using a blocking linearizable read.
  public RootGroupSnapshot confirmed()
      throws InterruptedException, ExecutionException, TimeoutException {
    try (View view = root.linearizableView().get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      confirmedAtNanos = System.nanoTime();
      return keep(view);
    }
  }

  /// Returns whether [#current] was confirmed recently enough to be used for authorization.
  public boolean fresh() {
    return System.nanoTime() - confirmedAtNanos < TRUSTED_FOR.toNanos();
  }

  /// Returns the time left in a node's maintenance window, during which it is not marked out.
  public Duration absence(int node) {
    long now = clock.millis();
    return current().node(node).map(known -> known.away(now)).orElse(Duration.ZERO);
  }

  /// Returns the remaining pause of a background job, or zero if it is not paused.
  public Duration pause(Job job) {
    return current().pause(job, clock.millis());
  }

  public boolean paused(Job job) {
    return !pause(job).isZero();
  }

  private RootGroupSnapshot keep(View view) {
    RootGroupSnapshot known = cached;
    if (known != null && known.index() == view.index()) {
      return known;
    }
    RootGroupSnapshot rows = new RootGroupSnapshot(view.index(), view);
    cached = rows;
    return rows;
  }
}
