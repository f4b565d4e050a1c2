package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Safety and liveness conditions of a [SimulatedCluster].
record RepairChecks(
    MemoryStore root, MetadataFixture fixture, SimulatedDisks disks, SimulatedFiles files) {
  /// Asserts that no node stores two shards of a stripe.
  void checkStripes() {
    Map<Integer, Set<Integer>> nodes = new TreeMap<>();
    for (PlacementGroup group : root.all(PlacementGroup.class)) {
      Set<Integer> others = nodes.computeIfAbsent(group.stripe(), any -> new TreeSet<>());
      assertTrue(
          !group.isStriped() || group.holders().stream().allMatch(others::add),
          () -> "two shards on one node: " + group);
    }
  }

  boolean isUsable(int node) {
    return !disks.of(node).lost
        && root.get(Node.key(node)).orElseThrow().adminState() == Node.AdminState.SERVING;
  }

  List<MissingReplica> missingReplicas() {
    return fixture.store().all(MissingReplica.class).stream()
        .filter(missingReplica -> !disks.of(missingReplica.node()).lost)
        .toList();
  }

  /// Returns whether every placement group has enough full members, and replicas are missing only
  /// on disks without free space.
  boolean areLostNodesReplaced() {
    return root.all(PlacementGroup.class).stream()
        .allMatch(group ->
            group.fullNodes().stream().filter(this::isUsable).count() >= group.replicas()
                && group.fullNodes().stream()
                    .filter(node -> isUsable(node) && !disks.of(node).full)
                    .allMatch(node ->
                        fixture.store().scan(MissingReplica.of(node, group.id()), 1).isEmpty()));
  }

  /// Returns whether no replica is missing and every placement group has exactly its required full
  /// members, apart from lost nodes.
  boolean isFullyReplicated() {
    return missingReplicas().isEmpty()
        && root.all(PlacementGroup.class).stream()
            .allMatch(group ->
                group.fullNodes().stream().filter(this::isUsable).count() == group.replicas()
                    && group.members().stream()
                        .filter(member -> !disks.of(member.node()).lost)
                        .allMatch(member -> member.state() == State.FULL)
                    && group.members().stream()
                        .filter(member -> disks.of(member.node()).lost)
                        .allMatch(member -> member.state() == State.SURPLUS));
  }

  void checkMembersHaveAllChunks() {
    for (Chunk chunk : fixture.store().all(Chunk.class)) {
      if (!chunk.hasReplicas()) {
        continue;
      }
      PlacementGroup group = files.group(chunk.id());
      for (int node : group.fullNodes()) {
        assertTrue(
            disks.of(node).hasGoodReplica(chunk.id()),
            () -> node + " has no good replica of " + chunk);
      }
    }
  }

  /// Asserts that the disks hold the required number of good replicas of each chunk, regardless of
  /// the metadata.
  void checkReplicas() {
    for (ChunkId chunk : files.chunks()) {
      long good =
          disks.nodes().stream().filter(node -> disks.of(node).hasGoodReplica(chunk)).count();
      assertTrue(good >= files.group(chunk).replicas(), () -> good + " replicas of " + chunk);
    }
  }
}
