package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Expires the trash entries of a group's namespaces. Also evicts the oldest unprotected entries
/// early when a quota is nearly exhausted, so that few writes have to wait for an eviction. Runs on
/// the leader. Not thread-safe.
public final class TrashExpiry {
  /// Maximum number of steps per run and namespace, so that other work is not starved.
  private static final int MAX_STEPS = 64;

  /// Size of the first eviction round. It can be small because its effect shows quickly.
  private static final int INITIAL_EVICTIONS = 64;

  private static final int MAX_EVICTIONS = 32_000;
  private static final int EVICTIONS_PER_STEP = 500;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;

  /// Last observed usage of each namespace that is low on quota.
  private final Map<Integer, UsageSnapshot> lastUsage = new HashMap<>();

  /// @param entries size of the last eviction round
  private record UsageSnapshot(long bytes, long inodes, int entries) {}

  /// Each namespace's last eviction round, as a range of detached-inode sequence numbers.
  private final Map<Integer, Round> rounds = new HashMap<>();

  private record Round(long after, long through) {}

  public TrashExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      lastUsage.clear();
      rounds.clear();
      return;
    }
    boolean clockTrusted = trustedClock.now(replica.term()).isPresent();
    for (Namespace namespace : namespaces()) {
      for (int step = 0; clockTrusted && step < MAX_STEPS; step++) {
        Optional<ExpireTrash> due = due(namespace);
        if (due.isEmpty() || ServiceCommands.submit(replica, due.get()).ids().get(0) == 0) {
          break;
        }
      }
      if (clockTrusted) {
        evictIfNeeded(namespace);
      }
    }
  }

  private List<Namespace> namespaces() {
    return replica.readApplied(view -> view.scan(Namespace.all(), Integer.MAX_VALUE));
  }

  private Optional<ExpireTrash> due(Namespace namespace) {
    return replica.readApplied(
        view -> ExpireTrash.nextStep(view, namespace, EpochNanos.now(clock)));
  }

  /// Evicts the oldest entries if quota is short and the previous round is no longer freeing any.
  /// Entry sizes are unknown, so each round evicts twice as many.
  private void evictIfNeeded(Namespace namespace)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.openFiles().isInGracePeriod()) {
      return; // nothing is purged until all clients have reported their open files
    }
    int remaining = 0;
    long detached;
    try (View view = replica.appliedView()) {
      detached = view.counter(Counter.Kind.DETACHED, 0);
      if (TrashEviction.needsEviction(view, namespace, EpochNanos.now(clock))) {
        remaining =
            isPurgePending(view, namespace.id()) ? 0 : nextEvictionCount(view, namespace.id());
      } else {
        lastUsage.remove(namespace.id());
      }
    }
    if (remaining > 0) {
      rounds.put(namespace.id(), new Round(detached, Long.MAX_VALUE));
      evict(namespace, remaining);
      try (View view = replica.appliedView()) {
        rounds.put(namespace.id(), new Round(detached, view.counter(Counter.Kind.DETACHED, 0)));
      }
    }
  }

  private void evict(Namespace namespace, int total)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (int remaining = total; remaining > 0; remaining -= EVICTIONS_PER_STEP) {
      int entries = Math.min(remaining, EVICTIONS_PER_STEP);
      long now = EpochNanos.now(clock);
      ExpireTrash step = new ExpireTrash(now, namespace.id(), ProtectedHistory.limit(now), entries);
      if (ServiceCommands.submit(replica, step).ids().get(0) == 0) {
        return;
      }
    }
  }

  /// Returns whether the purge, which may be paused or busy, has yet to process the last round.
  private boolean isPurgePending(StateReader view, int namespace) {
    Round round = rounds.get(namespace);
    return round != null
        && view.scan(DetachedInode.from(round.after() + 1), EVICTIONS_PER_STEP).stream()
            .filter(row -> row.sequence() <= round.through() && row.namespace() == namespace)
            .anyMatch(row -> !replica.openFiles().isLeased(namespace, row.inode()));
  }

  private int nextEvictionCount(StateReader view, int namespace) {
    UsageSnapshot last =
        lastUsage.getOrDefault(namespace, new UsageSnapshot(0, 0, INITIAL_EVICTIONS / 2));
    long bytes = view.counter(Counter.Kind.BYTES_LIVE, namespace);
    long inodes = view.counter(Counter.Kind.INODES_LIVE, namespace);
    boolean shrinking = bytes < last.bytes() || inodes < last.inodes();
    boolean skip = shrinking || TrashEviction.isTrashEmpty(view, namespace);
    int entries = skip ? last.entries() : Math.min(2 * last.entries(), MAX_EVICTIONS);
    lastUsage.put(namespace, new UsageSnapshot(bytes, inodes, entries));
    return skip ? 0 : entries;
  }
}
