package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes fail, come back, are lost, drained, removed and added in any order, while files are
/// written and deleted and data moves to emptier nodes. Tasks fail, disks fill up, and a node lies.
/// No copy is deleted unless enough others hold the chunk, and once nothing fails any more every
/// placement group becomes whole, with every chunk on all its members.
class RepairSimulationTest {
  private static final int STEPS = 1_500;
  private static final int SEEDS = Integer.getInteger("seeds", 5);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void everyGroupBecomesWholeAndNothingIsLost(long seed) {
    simulate(seed);
  }

  @Test
  void everyGroupBecomesWholeForAnySeed(TestReporter reporter) {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    int moves = 0;
    for (long seed = first; seed < first + SEEDS; seed++) {
      moves += simulate(seed);
    }
    assertTrue(moves > SEEDS / 4, "-Dseed=" + first + ": data moves, too: " + moves);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void noCopyIsGivenUpForANodeThatKeepsNothing(long seed) {
    RepairWorld world = new RepairWorld(seed);
    world.drainBesideAnIdleNode();
    world.calm();
  }

  /// Answers how many placement groups moved to even out nodes.
  private static int simulate(long seed) {
    try {
      RepairWorld world = new RepairWorld(seed);
      for (int step = 0; step < STEPS; step++) {
        world.step();
        world.misbehave();
      }
      world.calm();
      return world.moves();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
