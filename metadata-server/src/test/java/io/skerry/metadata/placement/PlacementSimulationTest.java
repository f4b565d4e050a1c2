package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that simulated node changes even out utilization without excessive data movement.
class PlacementSimulationTest {
  private static final PlacementSimulation.Rules RULES =
      new PlacementSimulation.Rules(3, SiteReplicas.ANYWHERE, 16, 5);
  private static final long CAPACITY = 10L << 40;
  private static final long DATA_BYTES = 20L << 40;

  private static List<Node> nodes(int first, int count) {
    List<Node> nodes = new ArrayList<>();
    for (int id = first; id < first + count; id++) {
      Node.Location location = new Node.Location("a", "r" + id % 4);
      Node.Space space = new Node.Space(CAPACITY, CAPACITY);
      nodes.add(new Node(id, "s" + id, Role.STORAGE, location, "", true, space));
    }
    return nodes;
  }

  @Test
  void addingAndDrainingNodesMovesProportionalData() {
    PlacementSimulation simulation =
        new PlacementSimulation(nodes(1, 12), List.of(), DATA_BYTES, RULES);
    PlacementSimulation.Result initial = simulation.change(List.of(), List.of());
    assertEquals(50, initial.average(), 1);

    PlacementSimulation.Result grown = simulation.change(nodes(13, 3), List.of());
    assertTrue(grown.highest() - grown.lowest() < 10, grown::toString);
    long share = 3 * DATA_BYTES * 3 / 15;
    assertTrue(
        grown.movedBytes() <= share * 3 / 2 && grown.movedBytes() >= share / 2, grown::toString);

    PlacementSimulation.Result shrunk = simulation.change(List.of(), List.of(1, 2));
    assertEquals(13, shrunk.nodes());
    assertTrue(shrunk.movedBytes() >= share / 2, shrunk::toString);
    assertTrue(shrunk.highest() < 60, shrunk::toString);
  }

  @Test
  void tooFewNodesAreRejected() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new PlacementSimulation(nodes(1, 2), List.of(), DATA_BYTES, RULES));
  }
}
