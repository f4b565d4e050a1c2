package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.MovementTracker.Work;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeDisks;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.OverflowPlanner;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Reports the disks that storage nodes are draining, filling or rebuilding.
record DiskHealth(LocalGroups groups, RootGroupSnapshot snapshot, HeartbeatTracker heartbeats) {
  private List<Node> nodes() {
    return snapshot.topology().nodes().stream()
        .filter(it -> it.up() && !disks(it).all().isEmpty())
        .toList();
  }

  private NodeDisks disks(Node node) {
    return heartbeats.telemetry().disks(node.principal());
  }

  List<HealthProblem> problems() {
    List<HealthProblem> problems = new ArrayList<>();
    for (Node node : nodes()) {
      heartbeats
          .telemetry()
          .configurationError(node.principal())
          .ifPresent(error -> problems.add(configurationProblem(node, error)));
      if (!disks(node).draining().isEmpty()) {
        problems.add(drainProblem(node, disks(node)));
      }
    }
    return problems;
  }

  private static HealthProblem configurationProblem(Node node, String error) {
    return new HealthProblem(
        ProblemCode.STORAGE_CONFIGURATION_ERROR,
        Subject.storageNode(node.name()),
        "configuration: " + error,
        "the node keeps using its current disks",
        "correct this before the node restarts");
  }

  private HealthProblem drainProblem(Node node, NodeDisks disks) {
    String action = "moving its chunks to the node's other disks";
    String advice =
        "keep it mounted until "
            + ShellCommand.of("skerry node show %s", node.name())
            + " no longer lists it";
    if (OverflowPlanner.overflows(disks.storedBytes(), disks.usableBytes())) {
      boolean moving =
          snapshot.topology().placementGroups().stream()
              .flatMap(group -> group.member(node.id()).stream())
              .anyMatch(member -> !member.acceptsWrites());
      action += ", which lack space for all; ";
      action += moving ? "the rest is moving to other nodes" : "waiting for nodes to take the rest";
      advice += moving ? "" : "; if this persists, add a disk or a storage node";
    }
    return new HealthProblem(
        ProblemCode.DISK_DRAINING,
        Subject.storageNode(node.name()),
        "removed from dataDir but still holding %d chunk(s): %s"
            .formatted(
                disks.chunksToDrain(),
                disks.draining().stream()
                    .map(NodeDisks.Disk::path)
                    .collect(Collectors.joining(", "))),
        action,
        advice + ". To cancel, add it to dataDir again");
  }

  /// Returns the moves between the disks of each node, and the rebuilding of its lost replicas.
  List<Work> work() {
    return RepairState.of(groups.data(), this::work);
  }

  private List<Work> work(RepairState state) {
    Set<Integer> inconsistent =
        state.groups().stream()
            .flatMap(group -> group.scanAll(Inconsistency.all()).stream())
            .filter(Inconsistency::differs)
            .map(Inconsistency::node)
            .collect(Collectors.toSet());
    List<Work> work = new ArrayList<>();
    for (Node node : nodes()) {
      NodeDisks disks = disks(node);
      add(work, DataMovement.Kind.DISK_DRAIN, node, disks.chunksToDrain());
      add(work, DataMovement.Kind.DISK_REBALANCE, node, disks.chunksToSpread());
      boolean differs = inconsistent.contains(node.id());
      if (differs || disks.hasFailed()) {
        add(work, DataMovement.Kind.DISK_REBUILD, node, lostReplicas(state, node, differs));
      }
    }
    return work;
  }

  /// Anti-entropy finds lost replicas only as fast as the node fetches them, so their number is
  /// estimated from the chunks that the node should have.
  private long lostReplicas(RepairState state, Node node, boolean differs) {
    long missing = 0;
    long expected = 0;
    for (PlacementGroup group : snapshot.topology().placementGroups()) {
      if (group.member(node.id()).filter(it -> it.state() != State.BACKFILLING).isPresent()) {
        missing += state.countMissing(node.id(), group.id());
        expected += state.groups().stream().mapToLong(it -> it.total(group.id()).chunks()).sum();
      }
    }
    return differs || missing > 0 ? Math.max(missing, expected - disks(node).chunks()) : 0;
  }

  private static void add(List<Work> work, DataMovement.Kind kind, Node node, long replicas) {
    if (replicas > 0) {
      work.add(new Work(kind, node.name(), 0, false, () -> replicas));
    }
  }
}
