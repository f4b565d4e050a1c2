package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeDisks;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.OverflowPlanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the storage nodes that may have too little space left for their placement groups, and runs
/// [OverflowPlanner] for them. Not thread-safe.
final class OverflowMonitor {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final LocalGroups groups;
  private final HeartbeatTracker heartbeats;
  private long dueNanos = System.nanoTime();

  OverflowMonitor(LocalGroups groups, HeartbeatTracker heartbeats) {
    this.groups = groups;
    this.heartbeats = heartbeats;
  }

  /// Returns the next moves, if any.
  List<PlacementGroup> plan(RootGroupSnapshot snapshot) {
    if (System.nanoTime() - dueNanos < 0) {
      return List.of();
    }
    dueNanos = System.nanoTime() + INTERVAL_NANOS;
    Map<Integer, Long> usableBytes = new TreeMap<>();
    Set<Integer> rebuilding = new TreeSet<>();
    for (Node node : snapshot.topology().nodes()) {
      NodeDisks disks = heartbeats.telemetry().disks(node.principal());
      if (node.up() && node.acceptsData() && !disks.all().isEmpty() && mayOverflow(node, disks)) {
        usableBytes.put(node.id(), disks.usableBytes());
        if (disks.draining().isEmpty() || (disks.hasFailed() && isMissingReplicas(node))) {
          rebuilding.add(node.id());
        }
      }
    }
    if (usableBytes.isEmpty()) {
      return List.of();
    }
    List<Node> nodes =
        snapshot.topology().nodes().stream()
            .map(it ->
                it.withState(it.up(), it.address(), heartbeats.space(it.id()).orElse(it.space())))
            .toList();
    Map<Integer, Long> sizes = RepairState.of(groups.data(), RepairState::sizes);
    return OverflowPlanner.plan(
        nodes,
        snapshot.topology().placementGroups(),
        usableBytes,
        rebuilding::contains,
        group -> sizes.getOrDefault(group, 0L));
  }

  /// A failed disk that is no longer listed shows only as a full node with missing replicas.
  /// Maintenance leaves time to replace a disk.
  private boolean mayOverflow(Node node, NodeDisks disks) {
    return !disks.draining().isEmpty()
        || ((disks.hasFailed() || (node.space().isFull() && isMissingReplicas(node)))
            && heartbeats.remainingMaintenance(node.id()).isZero());
  }

  private boolean isMissingReplicas(Node node) {
    return groups.data().stream()
        .anyMatch(
            it -> it.readApplied(view -> view.countTasks(node.id(), MemberBacklog::missing)) > 0);
  }
}
