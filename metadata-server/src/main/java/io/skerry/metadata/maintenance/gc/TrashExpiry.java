package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.StateReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Expires the trash entries of a group's namespaces. Also evicts the oldest entries early when a
/// quota is nearly exhausted or has rejected a request, so that deleting files frees quota. Runs on
/// the leader. Not thread-safe.
public final class TrashExpiry {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// Maximum number of steps per run and namespace, so that other work is not starved.
  private static final int MAX_STEPS = 64;

  /// Size of the first eviction round. It can be small because its effect shows quickly.
  private static final int THINGS_AT_FIRST = 64;

  private static final int MAX_THINGS = 32_000;
  private static final int THINGS_OF_STEP = 500;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock proven;

  /// Last observed usage of each namespace that is low on quota.
  private final Map<Integer, Held> held = new HashMap<>();

  /// @param entries size of the last eviction round
  private record Held(long bytes, long inodes, int things) {}

  /// Each namespace's last eviction round, as a range of detached-inode sequence numbers.
  private final Map<Integer, Round> rounds = new HashMap<>();

  private record Round(long after, long through) {}

  public TrashExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.proven = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      held.clear();
      rounds.clear();
      return;
    }
    boolean timeIsKnown = proven.now(replica.term()).isPresent();
    for (Namespace namespace : namespaces()) {
      for (int step = 0; timeIsKnown && step < MAX_STEPS; step++) {
        Optional<ExpireTrash> due = due(namespace);
        if (due.isEmpty() || ServiceCommands.submit(replica, due.get()).ids().get(0) == 0) {
          break;
        }
      }
      makeRoom(namespace);
    }
  }

  private List<Namespace> namespaces() {
    try (View view = replica.appliedView()) {
      return view.scan(Namespace.all(), Integer.MAX_VALUE);
    }
  }

  private Optional<ExpireTrash> due(Namespace namespace) {
    try (View view = replica.appliedView()) {
      return ExpireTrash.due(view, namespace, nowNanos());
    }
  }

  /// Evicts the oldest entries if quota is short and the previous round is no longer freeing any.
  /// Entry sizes are unknown, so each round evicts twice as many.
  private void makeRoom(Namespace namespace)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.holds().unheard()) {
      return; // nothing is purged until all clients have reported their open files
    }
    int left = 0;
    long before = Long.MAX_VALUE;
    long detached;
    try (View view = replica.appliedView()) {
      detached = counted(view, Counter.Kind.DETACHED, 0);
      if (TrashEviction.lacking(view, namespace)) {
        left = unpurged(view, namespace.id()) ? 0 : thingsToGo(view, namespace.id());
      } else {
        held.remove(namespace.id());
        if (TrashEviction.noted(view, namespace.id())) {
          left = 1; // evicts nothing, but clears the recorded shortfall
          before = 0;
        }
      }
    }
    if (left > 0) {
      rounds.put(namespace.id(), new Round(detached, Long.MAX_VALUE));
      letGo(namespace, before, left);
      try (View view = replica.appliedView()) {
        rounds.put(namespace.id(), new Round(detached, counted(view, Counter.Kind.DETACHED, 0)));
      }
    }
  }

  private void letGo(Namespace namespace, long before, int all)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (int left = all; left > 0; left -= THINGS_OF_STEP) {
      int things = Math.min(left, THINGS_OF_STEP);
      ExpireTrash step = new ExpireTrash(nowNanos(), namespace.id(), before, things);
      if (ServiceCommands.submit(replica, step).ids().get(0) == 0) {
        return;
      }
    }
  }

  /// Returns whether the purge, which may be paused or busy, has yet to process the last round.
  private boolean unpurged(StateReader view, int namespace) {
    Round round = rounds.get(namespace);
    return round != null
        && view.scan(DetachedInode.from(round.after() + 1), THINGS_OF_STEP).stream()
            .filter(row -> row.sequence() <= round.through() && row.namespace() == namespace)
            .anyMatch(row -> !replica.holds().held(namespace, row.inode()));
  }

  private int thingsToGo(StateReader view, int namespace) {
    Held last = held.getOrDefault(namespace, new Held(0, 0, THINGS_AT_FIRST / 2));
    long bytes = counted(view, Counter.Kind.BYTES_LIVE, namespace);
    long inodes = counted(view, Counter.Kind.INODES_LIVE, namespace);
    boolean shrinks = bytes < last.bytes() || inodes < last.inodes();
    boolean none = shrinks || TrashEviction.isTrashEmpty(view, namespace);
    int things = none ? last.things() : Math.min(2 * last.things(), MAX_THINGS);
    held.put(namespace, new Held(bytes, inodes, things));
    return none ? 0 : things;
  }

  private static long counted(StateReader view, Counter.Kind kind, int namespace) {
    return view.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }

  private long nowNanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
