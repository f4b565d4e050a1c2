package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.gc.AnswerSpaceRequest;
import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.command.gc.MarkReclaimingSpace;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.maintenance.gc.HistoryEvictionPlanner.Plan;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.chunk.StoragePressure;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the oldest file versions and trash entries while the storage nodes are short of space,
/// and bounds the number of trash entries per user. Protected history gives way only when its owner
/// waits for space. Runs on the leader. Not thread-safe.
public final class HistoryEviction {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryEviction.class);

  /// Per user and namespace.
  private static final int MAX_TRASH_ENTRIES = 1_000_000;

  /// The entries are counted again after this many deletions.
  private static final int RECOUNT_INTERVAL = MAX_TRASH_ENTRIES / 10;

  private static final int ITEMS_PER_STEP = 256;

  /// Time from the end of the garbage grace period until the nodes report the freed space.
  private static final Duration REPORT_DELAY = Duration.ofSeconds(20);

  /// Longer than a waiting client's pause between attempts.
  private static final Duration REFUSAL_PERIOD = Duration.ofSeconds(15);

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;

  /// When each namespace's history was last measured, while it is too early to do so again.
  private final Map<Integer, Round> rounds = new HashMap<>();

  /// Each namespace's last trash sequence number when its entries were counted.
  private final Map<Integer, Long> counted = new HashMap<>();

  /// Since when each user's request for space has been refused.
  private final Map<Integer, Long> exhausted = new HashMap<>();

  private long reportedByNanos = System.nanoTime();

  private record Round(long nanos, boolean evicted) {}

  public HistoryEviction(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader() || replica.openFiles().isInGracePeriod()) {
      return; // nothing is purged until all clients have reported their open files
    }
    long delay = REPORT_DELAY.plusMillis(replica.openFiles().ttlMillis()).toNanos();
    rounds.values().removeIf(it -> System.nanoTime() - it.nanos() > delay);
    List<Counter> requests =
        replica.readApplied(view -> view.scanAll(Counter.of(Counter.Kind.SPACE_REQUEST)));
    boolean reclaiming = rounds.values().stream().anyMatch(Round::evicted);
    Set<Integer> writers =
        requests.stream()
            .filter(it -> it.value() == StoragePressure.REQUESTED && !reclaiming)
            .map(Counter::scope)
            .collect(Collectors.toSet());
    long beforeNanos =
        trustedClock
            .now(replica.term())
            .map(it -> ProtectedHistory.limit(EpochNanos.now(InstantSource.fixed(it))))
            .orElse(Long.MIN_VALUE);
    boolean anyShort = replica.readApplied(StoragePressure::isAnyNodeShort);
    for (Namespace namespace : replica.readApplied(view -> view.scanAll(Namespace.all()))) {
      evict(namespace, replica.readApplied(view -> planForCount(view, namespace)));
      Plan plan =
          anyShort
              ? replica.readApplied(view -> planForSpace(view, namespace, beforeNanos, writers))
              : Plan.NONE;
      if (!plan.equals(Plan.NONE)) {
        LOG.atWarn()
            .addKeyValue("namespace", namespace.name())
            .addKeyValue("trashEntries", plan.trash().size())
            .addKeyValue("versions", plan.versions().size())
            .log("storage is nearly full; deleting the oldest history");
        mark(true);
        evict(namespace, plan);
        rounds.put(namespace.id(), new Round(System.nanoTime(), true));
      }
    }
    boolean evicted = rounds.values().stream().anyMatch(Round::evicted);
    mark(evicted || (anyShort && awaitsReport()));
    for (int uid : writers) {
      ServiceCommands.submit(replica, new AnswerSpaceRequest(uid, /* exhausted= */ !evicted));
    }
    forgetRefusals(requests);
  }

  /// Returns whether the nodes may have freed deleted data that they have not reported yet.
  private boolean awaitsReport() {
    if (replica.readApplied(StoragePressure::hasGarbage)) {
      reportedByNanos = System.nanoTime() + REPORT_DELAY.toNanos();
    }
    return System.nanoTime() - reportedByNanos < 0;
  }

  /// Lets users request space again, because they may have deleted files since.
  private void forgetRefusals(List<Counter> requests)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (Counter request : requests) {
      int uid = request.scope();
      if (request.value() == StoragePressure.EXHAUSTED
          && System.nanoTime() - exhausted.computeIfAbsent(uid, _ -> System.nanoTime())
              > REFUSAL_PERIOD.toNanos()) {
        ServiceCommands.submit(replica, new AnswerSpaceRequest(uid, /* exhausted= */ false));
        exhausted.remove(uid);
      }
    }
  }

  private Plan planForSpace(
      StateReader view, Namespace namespace, long beforeNanos, Set<Integer> writers) {
    HistoryEvictionPlanner planner = new HistoryEvictionPlanner(view, namespace);
    Round last = rounds.get(namespace.id());
    boolean due = last == null || (!last.evicted() && !writers.isEmpty());
    if (!due || !planner.mayBeShort()) {
      return Plan.NONE;
    }
    rounds.put(namespace.id(), new Round(System.nanoTime(), false));
    return planner.forSpace(
        beforeNanos,
        StoragePressure.isShort(ClusterMap.of(view), namespace.policy(), 0) ? writers : Set.of());
  }

  private Plan planForCount(StateReader view, Namespace namespace) {
    long last = view.counter(Counter.Kind.TRASH, namespace.id());
    if (last - view.counter(Counter.Kind.TRASH_TRIMMED, namespace.id()) <= MAX_TRASH_ENTRIES
        || last - counted.getOrDefault(namespace.id(), 0L) < RECOUNT_INTERVAL) {
      return Plan.NONE;
    }
    counted.put(namespace.id(), last);
    return new HistoryEvictionPlanner(view, namespace).forCount(MAX_TRASH_ENTRIES);
  }

  private void evict(Namespace namespace, Plan plan)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (List<Long> step : steps(plan.versions())) {
      ServiceCommands.submit(
          replica, new ExpireVersions(namespace.id(), namespace.versions(), step, List.of()));
    }
    for (List<Long> step : steps(plan.trash())) {
      ServiceCommands.submit(
          replica, new EmptyTrash(EpochNanos.now(clock), Caller.SERVICE, namespace.id(), step));
    }
  }

  private static List<List<Long>> steps(List<Long> ids) {
    return ids.stream().gather(Gatherers.windowFixed(ITEMS_PER_STEP)).toList();
  }

  private void mark(boolean reclaiming)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (reclaiming
        != replica.readApplied(view -> view.counter(Counter.Kind.RECLAIMING_SPACE, 0) != 0)) {
      ServiceCommands.submit(replica, new MarkReclaimingSpace(reclaiming));
    }
  }
}
