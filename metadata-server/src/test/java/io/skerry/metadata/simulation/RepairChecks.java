package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What must hold of a simulated cluster, always or in the end.
record RepairChecks(MemoryStore root, Scene data, RepairDisks disks, RepairFiles files) {
  /// The loss of a node must not cost two fragments of a chunk.
  void checkStripes() {
    Map<Integer, Set<Integer>> nodes = new TreeMap<>();
    for (PlacementGroup group : root.all(PlacementGroup.class)) {
      Set<Integer> others = nodes.computeIfAbsent(group.stripe(), any -> new TreeSet<>());
      assertTrue(
          !group.isStriped() || group.holders().stream().allMatch(others::add),
          () -> "two fragments on one node: " + group);
    }
  }

  boolean usable(int node) {
    return !disks.of(node).lost
        && root.get(Node.key(node)).orElseThrow().adminState() == Node.AdminState.SERVING;
  }

  List<MissingReplica> owed() {
    return data.store().all(MissingReplica.class).stream()
        .filter(missingReplica -> !disks.of(missingReplica.node()).lost)
        .toList();
  }

  /// Whether every group has as many full members as it should, and only full disks lack chunks of
  /// them.
  boolean replaced() {
    return root.all(PlacementGroup.class).stream()
        .allMatch(
            group ->
                group.fullNodes().stream().filter(this::usable).count() >= group.replicas()
                    && group.fullNodes().stream()
                        .filter(node -> usable(node) && !disks.of(node).full)
                        .allMatch(
                            node ->
                                data.store()
                                    .scan(MissingReplica.of(node, group.id()), 1)
                                    .isEmpty()));
  }

  /// Whether every group has as many full members as it should, and nobody else but who is lost.
  boolean whole() {
    return owed().isEmpty()
        && root.all(PlacementGroup.class).stream()
            .allMatch(
                group ->
                    group.fullNodes().stream().filter(this::usable).count() == group.replicas()
                        && group.members().stream()
                            .filter(member -> !disks.of(member.node()).lost)
                            .allMatch(member -> member.state() == State.FULL)
                        && group.members().stream()
                            .filter(member -> disks.of(member.node()).lost)
                            .allMatch(member -> member.state() == State.SURPLUS));
  }

  void checkEverything() {
    for (Chunk chunk : data.store().all(Chunk.class)) {
      if (chunk.hasNoReplicas()) {
        continue;
      }
      PlacementGroup group = files.group(chunk.id());
      for (int node : group.fullNodes()) {
        assertTrue(disks.of(node).good(chunk.id()), () -> node + " lacks " + chunk);
      }
    }
  }

  /// Every chunk is on as many disks as its group wants, whatever the rows say.
  void checkReplicas() {
    for (ChunkId chunk : files.chunks()) {
      long good = disks.nodes().stream().filter(node -> disks.of(node).good(chunk)).count();
      assertTrue(good >= files.group(chunk).replicas(), () -> good + " copies of " + chunk);
    }
  }
}
