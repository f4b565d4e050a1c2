package io.skerry.metadata.placement;

import static io.skerry.metadata.placement.RebalanceSimulator.GIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.chunk.PlacementGroup;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates growing clusters in virtual time. Rebalancing must converge to even utilization, never
/// reduce redundancy, and move little more than the minimum amount of data.
class RebalanceSimulationTest {
  private static final long TIB = 1024 * GIB;
  private static final int THRESHOLD = RebalanceSimulator.RULE.threshold();

  private static void join(RebalanceSimulator cluster, int count, String site, long capacity) {
    for (int i = 0; i < count; i++) {
      cluster.join(site, capacity);
    }
    cluster.createGroups();
  }

  private static void assertBalanced(RebalanceSimulator cluster) {
    assertTrue(cluster.utilizationSpread() < THRESHOLD, cluster::toString);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void newNodeReceivesItsShareOfExistingData(long seed) {
    RebalanceSimulator cluster = new RebalanceSimulator(seed);
    join(cluster, 4, "a", TIB);
    cluster.write(900 * GIB);
    cluster.settle();
    assertEquals(0, cluster.movedBytes(), "initial placement needs no rebalancing");

    join(cluster, 1, "a", TIB);
    cluster.settle();

    assertBalanced(cluster);
    long share = 3 * 900 * GIB / 5;
    assertTrue(cluster.movedBytes() <= share * 11 / 10, cluster::toString);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void successivelyAddedNodesReceiveTheirShare(long seed) {
    RebalanceSimulator cluster = new RebalanceSimulator(seed);
    join(cluster, 3, "a", TIB);
    cluster.write(800 * GIB);
    long minMovedBytes = 0;
    for (int nodes = 4; nodes <= 12; nodes++) {
      join(cluster, 1, "a", TIB);
      minMovedBytes += cluster.storedBytes() / nodes;
      cluster.settle();
      assertBalanced(cluster);
      cluster.write(200 * GIB);
    }
    cluster.settle();

    assertBalanced(cluster);
    assertTrue(
        cluster.movedBytes() <= minMovedBytes * 11 / 10,
        cluster + ", minimum " + minMovedBytes / GIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void largerNodesStoreMoreData(long seed) {
    RebalanceSimulator cluster = new RebalanceSimulator(seed);
    join(cluster, 3, "a", TIB);
    join(cluster, 3, "a", TIB / 4);
    for (int i = 0; i < 6; i++) {
      cluster.write(150 * GIB);
      cluster.settle();
      assertTrue(
          cluster.utilizationSpread() < 2 * THRESHOLD,
          "allowing for placement groups that are large relative to a small node: " + cluster);
    }
    assertTrue(cluster.movedBytes() < cluster.storedBytes() / 5, cluster::toString);
  }

  @Test
  void replicasStaySpreadAcrossSites() {
    RebalanceSimulator cluster = new RebalanceSimulator(1);
    for (int node = 0; node < 6; node++) {
      cluster.join(List.of("a", "b", "c").get(node % 3), TIB);
    }
    cluster.createGroups();
    cluster.write(1_200 * GIB);
    join(cluster, 2, "a", TIB);
    cluster.settle();

    for (PlacementGroup group : cluster.map()) {
      assertEquals(
          3,
          group.nodes().stream().map(id -> cluster.node(id).location().site()).distinct().count());
    }
    assertTrue(cluster.movedBytes() <= 600 * GIB * 11 / 10, cluster::toString);
  }

  @Test
  void randomClusterConverges(TestReporter reporter) {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    for (long seed = first; seed < first + 6; seed++) {
      RebalanceSimulator cluster = new RebalanceSimulator(seed);
      try {
        grow(cluster, new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage() + "; " + cluster, e);
      }
    }
  }

  /// Adds nodes of random capacity at one to three sites while data is written.
  private static void grow(RebalanceSimulator cluster, Random random) {
    int sites = 1 + random.nextInt(3);
    long capacity = 0;
    for (int node = 0; node < 12; node++) {
      long bytes = TIB / 4 * (1 + random.nextInt(8));
      capacity += bytes;
      cluster.join(String.valueOf((char) ('a' + node % sites)), bytes);
      if (node >= 3 && cluster.storedBytes() < capacity / 2) {
        cluster.createGroups();
        cluster.write(random.nextLong(1, capacity / 20));
      }
      for (int round = random.nextInt(100); round > 0; round--) {
        cluster.round();
      }
    }
    cluster.settle();
    assertTrue(
        cluster.groups() <= 12 * RebalanceSimulator.GROUPS_PER_NODE,
        "the number of placement groups is bounded");
  }
}
