package io.skerry.metadata.simulation;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.RebalancePlanner;
import io.skerry.metadata.state.MemoryStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Plans rebalancing in a [SimulatedCluster]. Chunks are large relative to the disks, so
/// utilization soon becomes uneven.
final class SimulatedRebalancer {
  private static final long DISK_BYTES = 1L << 40;
  private static final long CHUNK_BYTES = 1L << 34;
  private static final RebalancePlanner.Rule RULE = new RebalancePlanner.Rule(5, 4, 2);

  private SimulatedRebalancer() {}

  static List<PlacementGroup> plan(
      List<Node> nodes,
      List<PlacementGroup> groups,
      MemoryStore data,
      SimulatedDisks disks,
      IntPredicate out) {
    Map<Integer, Long> bytes = new TreeMap<>();
    data.all(Chunk.class).forEach(row -> bytes.merge(row.pg(), CHUNK_BYTES, Long::sum));
    RebalancePlanner.Inputs inputs =
        new RebalancePlanner.Inputs(
            out,
            group -> bytes.getOrDefault(group, 0L),
            group -> nodesMissingReplicas(data, group));
    List<Node> nodesWithUsage = nodes.stream().map(node -> withUsage(node, disks)).toList();
    return RebalancePlanner.plan(nodesWithUsage, groups, RULE, inputs);
  }

  private static Node withUsage(Node node, SimulatedDisks disks) {
    SimulatedDisks.Disk disk = disks.of(node.id());
    long free = disk.full ? 0 : DISK_BYTES - disk.chunks.size() * CHUNK_BYTES;
    return node.withState(node.up(), node.address(), new Node.Space(DISK_BYTES, Math.max(0, free)));
  }

  private static List<Integer> nodesMissingReplicas(MemoryStore data, PlacementGroup group) {
    return group.fullNodes().stream()
        .filter(node -> !data.scan(MissingReplica.of(node, group.id()), 1).isEmpty())
        .toList();
  }
}
