package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.replication.ChangePlacementGroups;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.RepairPlanner;
import io.skerry.metadata.placement.SpreadPlanner;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes placement group membership, a few groups at a time, to replace nodes that are out or
/// draining. Rebalances when there is nothing to repair. Runs on the root group leader.
public final class RepairMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(RepairMonitor.class);

  /// Minimum time that a write started before a membership change has to commit.
  private static final Duration MIN_SETTLE = Duration.ofSeconds(60);

  /// Maximum time for which a writer can block a leaving member.
  private static final Duration MAX_WRITER_WAIT = Duration.ofDays(1);

  /// How long a node counts as recently returned after an outage.
  private static final Duration RECENTLY_DOWN_WINDOW = Duration.ofMinutes(10);

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final HeartbeatTracker heartbeats;
  private final RebalanceMonitor rebalancer;
  private final OverflowMonitor overflow;
  private final Map<Integer, ObservedEpoch> observedEpochs = new HashMap<>();

  /// When each node was last observed down.
  private final Map<Integer, Long> downAtNanos = new HashMap<>();

  /// A placement group's epoch and the time at which this leader first observed it.
  private record ObservedEpoch(int epoch, long atNanos) {}

  public RepairMonitor(
      LocalGroups groups,
      RootGroupCache rootCache,
      HeartbeatTracker heartbeats,
      RebalanceMonitor rebalancer) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.heartbeats = heartbeats;
    this.rebalancer = rebalancer;
    this.overflow = new OverflowMonitor(groups, heartbeats);
  }

  /// Proposes the next membership changes, if any.
  public void repair() throws InterruptedException, ExecutionException, TimeoutException {
    if (!groups.root().isLeader() || heartbeats.term() != groups.root().term()) {
      observedEpochs.clear();
      downAtNanos.clear();
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    recordEpochs(snapshot.topology().placementGroups());
    recordDownNodes(snapshot.topology().nodes());
    List<PlacementGroup> repairs =
        rootCache.isPaused(Job.REPAIR)
                || RepairPlanner.isStable(
                    snapshot.topology().nodes(),
                    snapshot.topology().placementGroups(),
                    heartbeats::isOut)
            ? List.of()
            : planRepairs(snapshot);
    List<PlacementGroup> changed = repairs.isEmpty() ? planMoves(snapshot) : repairs;
    if (!changed.isEmpty()) {
      int applied =
          ServiceCommands.submit(groups.root(), new ChangePlacementGroups(changed)).ids().size();
      LOG.atInfo()
          .addKeyValue("changed", applied)
          .addKeyValue("first", changed.get(0))
          .log("placement groups changed");
    }
  }

  private List<PlacementGroup> planMoves(RootGroupSnapshot snapshot) {
    // Moves are copied by the repair job, so they would stall while it is paused.
    if (rootCache.isPaused(Job.REPAIR)) {
      return List.of();
    }
    List<PlacementGroup> urgent = overflow.plan(snapshot);
    return !urgent.isEmpty() || rootCache.isPaused(Job.REBALANCE)
        ? urgent
        : rebalancer.plan(snapshot);
  }

  private List<PlacementGroup> planRepairs(RootGroupSnapshot snapshot) {
    List<PlacementGroup> returned =
        RepairState.of(
            groups.data(), repairState -> ReturnedNodes.plan(snapshot, repairState.groups()));
    if (!returned.isEmpty()) {
      return returned;
    }
    List<PlacementGroup> spread =
        SpreadPlanner.reinstate(
            snapshot.topology().nodes(),
            snapshot.topology().placementGroups(),
            downAtNanos::containsKey);
    if (!spread.isEmpty()) {
      return spread;
    }
    return RepairState.of(
        groups.data(),
        repairState ->
            RepairPlanner.plan(
                snapshot.topology().nodes(),
                snapshot.topology().placementGroups(),
                plannerInputs(repairState)));
  }

  private RepairPlanner.Inputs plannerInputs(RepairState repairState) {
    BlockingWriters writers = new BlockingWriters(repairState);
    return new RepairPlanner.Inputs(
        heartbeats::isOut,
        repairState::isFinished,
        group -> isSettled(group, repairState),
        group -> isBlockedByWriters(group, unchangedFor(group), writers));
  }

  /// Returns whether the group's leaving members must still wait for writers.
  public static boolean isBlockedByWriters(
      PlacementGroup group, Duration unchanged, BlockingWriters writers) {
    return unchanged.compareTo(MAX_WRITER_WAIT) < 0 && writers.needsLeavingMembers(group);
  }

  private void recordDownNodes(List<Node> nodes) {
    long now = System.nanoTime();
    downAtNanos.values().removeIf(at -> now - at > RECENTLY_DOWN_WINDOW.toNanos());
    nodes.stream().filter(node -> !node.up()).forEach(node -> downAtNanos.put(node.id(), now));
  }

  private void recordEpochs(List<PlacementGroup> current) {
    for (PlacementGroup group : current) {
      ObservedEpoch observed = observedEpochs.get(group.id());
      if (observed == null || observed.epoch() != group.epoch()) {
        observedEpochs.put(group.id(), new ObservedEpoch(group.epoch(), System.nanoTime()));
      }
    }
  }

  /// Returns whether writes from before the last membership change are finished: no allocation from
  /// an earlier epoch remains, or the node-out timeout has elapsed.
  private boolean isSettled(PlacementGroup group, RepairState repairState) {
    Duration unchanged = unchangedFor(group);
    Duration outTimeout = heartbeats.nodeOutTimeout();
    Duration settle = outTimeout.compareTo(MIN_SETTLE) < 0 ? outTimeout : MIN_SETTLE;
    return unchanged.compareTo(settle) >= 0
        && (unchanged.compareTo(outTimeout) >= 0 || !repairState.hasOlderAllocations(group));
  }

  private Duration unchangedFor(PlacementGroup group) {
    ObservedEpoch observed = observedEpochs.get(group.id());
    return observed == null || observed.epoch() != group.epoch()
        ? Duration.ZERO
        : Duration.ofNanos(System.nanoTime() - observed.atNanos());
  }
}
