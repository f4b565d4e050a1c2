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

/// Group 0 as this server's replica has it, read again only when it has changed, and whether a
/// majority has confirmed the replica lately.
public final class RootGroupCache {
  /// How often contact is confirmed.
  public static final Duration PROBE = Duration.ofSeconds(5);

  /// Without contact for this long, rights may have been taken away without this server knowing.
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

  /// The rows as applied here.
  public RootGroupSnapshot current() {
    Optional<RootGroupSnapshot> ready = ready();
    if (ready.isPresent()) {
      return ready.get();
    }
    try (View view = root.appliedView()) {
      return keep(view);
    }
  }

  /// The same if they need not be read.
  public Optional<RootGroupSnapshot> ready() {
    return Optional.ofNullable(cached).filter(rows -> rows.index() == root.appliedIndex());
  }

  /// The rows as of now: asks the majority first. Waits.
  public RootGroupSnapshot confirmed()
      throws InterruptedException, ExecutionException, TimeoutException {
    try (View view = root.linearizableView().get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      confirmedAtNanos = System.nanoTime();
      return keep(view);
    }
  }

  /// Whether what `current` answers was confirmed recently enough to decide about rights.
  public boolean fresh() {
    return System.nanoTime() - confirmedAtNanos < TRUSTED_FOR.toNanos();
  }

  /// How much longer a node may be silent without being taken for lost.
  public Duration absence(int node) {
    long now = clock.millis();
    return current().node(node).map(known -> known.away(now)).orElse(Duration.ZERO);
  }

  /// How much longer a background job rests; zero if it does not.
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
