package io.skerry.metadata.placement;

import static io.skerry.metadata.placement.BalanceWorld.GIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.PlacementGroup;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters grow and fill in virtual time. Data moves until nodes are about equally full, and then
/// stays; every chunk has as many copies as it should all the time; and little more is copied than
/// must be.
class BalanceSimulationTest {
  private static final long TIB = 1024 * GIB;
  private static final int BAND = BalanceWorld.RULE.threshold();

  private static void join(BalanceWorld world, int count, String site, long capacity) {
    for (int i = 0; i < count; i++) {
      world.join(site, capacity);
    }
    world.form();
  }

  private static void assertEven(BalanceWorld world) {
    assertTrue(world.difference() < BAND, world::toString);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aNewNodeGetsItsPartOfTheOldData(long seed) {
    BalanceWorld world = new BalanceWorld(seed);
    join(world, 4, "a", TIB);
    world.write(900 * GIB);
    world.settle();
    assertEquals(0, world.moved(), "new data is spread well enough");

    join(world, 1, "a", TIB);
    world.settle();

    assertEven(world);
    long part = 3 * 900 * GIB / 5;
    assertTrue(world.moved() <= part * 11 / 10, world::toString);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void nodesThatJoinOneAfterAnotherAllGetTheirPart(long seed) {
    BalanceWorld world = new BalanceWorld(seed);
    join(world, 3, "a", TIB);
    world.write(800 * GIB);
    long least = 0;
    for (int nodes = 4; nodes <= 12; nodes++) {
      join(world, 1, "a", TIB);
      least += world.stored() / nodes;
      world.settle();
      assertEven(world);
      world.write(200 * GIB);
    }
    world.settle();

    assertEven(world);
    assertTrue(world.moved() <= least * 11 / 10, world + ", least " + least / GIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void largeNodesHoldMore(long seed) {
    BalanceWorld world = new BalanceWorld(seed);
    join(world, 3, "a", TIB);
    join(world, 3, "a", TIB / 4);
    for (int i = 0; i < 6; i++) {
      world.write(150 * GIB);
      world.settle();
      assertTrue(world.difference() < 2 * BAND, "a group is much for a small node: " + world);
    }
    assertTrue(world.moved() < world.stored() / 5, world::toString);
  }

  @Test
  void sitesKeepTheirCopies() {
    BalanceWorld world = new BalanceWorld(1);
    for (int node = 0; node < 6; node++) {
      world.join(List.of("a", "b", "c").get(node % 3), TIB);
    }
    world.form();
    world.write(1_200 * GIB);
    join(world, 2, "a", TIB);
    world.settle();

    for (PlacementGroup group : world.map()) {
      assertEquals(
          3, group.nodes().stream().map(id -> world.node(id).location().site()).distinct().count());
    }
    assertTrue(world.moved() <= 600 * GIB * 11 / 10, world::toString);
  }

  @Test
  void anyClusterComesToRest(TestReporter reporter) {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    for (long seed = first; seed < first + 6; seed++) {
      BalanceWorld world = new BalanceWorld(seed);
      try {
        grow(world, new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage() + "; " + world, e);
      }
    }
  }

  /// Nodes of any size, at one to three sites, join while data is written.
  private static void grow(BalanceWorld world, Random random) {
    int sites = 1 + random.nextInt(3);
    long capacity = 0;
    for (int node = 0; node < 12; node++) {
      long bytes = TIB / 4 * (1 + random.nextInt(8));
      capacity += bytes;
      world.join(String.valueOf((char) ('a' + node % sites)), bytes);
      if (node >= 3 && world.stored() < capacity / 2) {
        world.form();
        world.write(random.nextLong(1, capacity / 20));
      }
      for (int round = random.nextInt(100); round > 0; round--) {
        world.round();
      }
    }
    world.settle();
    assertTrue(world.groups() <= 12 * BalanceWorld.PER_NODE, "groups do not breed");
  }
}
