package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates nodes that fail, recover, are lost, drained, removed and added in random order, while
/// files are written, deleted and rebalanced. Tasks fail, disks fill up and one node sends false
/// reports. A replica may be deleted only if enough others exist, and every placement group must
/// become fully replicated once the faults stop.
class RepairSimulationTest {
  private static final int STEPS = 1_500;
  private static final int SEEDS = Integer.getInteger("seeds", 5);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void clusterRecoversWithoutDataLoss(long seed) {
    simulate(seed);
  }

  @Test
  void clusterRecoversForRandomSeeds(TestReporter reporter) {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    int moves = 0;
    for (long seed = first; seed < first + SEEDS; seed++) {
      moves += simulate(seed);
    }
    if (SEEDS > 4) { // A few histories can all lack a rebalancing by chance.
      assertTrue(moves > SEEDS / 4, "-Dseed=" + first + ": too few rebalancing moves: " + moves);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void drainKeepsReplicasIfTargetFakesFetches(long seed) {
    SimulatedCluster cluster = new SimulatedCluster(seed);
    cluster.drainToNodeThatFakesTasks();
    cluster.heal();
  }

  @Test
  void drainKeepsShardsThatAreCorruptedOnTheirNewNode() {
    new SimulatedCluster(1).drainToNodeThatCorruptsShards();
  }

  /// Returns the number of placement group moves started by rebalancing.
  private static int simulate(long seed) {
    try {
      SimulatedCluster cluster = new SimulatedCluster(seed);
      for (int step = 0; step < STEPS; step++) {
        cluster.step();
        cluster.injectFault();
      }
      cluster.heal();
      return cluster.moves();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
