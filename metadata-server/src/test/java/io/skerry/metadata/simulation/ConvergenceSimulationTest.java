package io.skerry.metadata.simulation;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests P9 without disk or network I/O. Nodes fail and recover, files are written and deleted,
/// heartbeats are delayed or lost, and leaders change. Anti-entropy must report no false
/// inconsistency, and must detect and repair every out-of-band change.
class ConvergenceSimulationTest {
  private static final int STEPS = 600;
  private static final int SEEDS = Integer.getInteger("seeds", 1);

  @ParameterizedTest
  @ValueSource(
      longs = {
        1,
        2,
        1719085749248188272L,
        4632011112188313017L,
        -3585904906961202894L,
        -3158544722900151569L
      })
  void disksAndMetadataConverge(long seed) {
    simulate(seed);
  }

  @Test
  void disksAndMetadataConvergeForRandomSeeds(TestReporter reporter) {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    for (long seed = first; seed < first + SEEDS; seed++) {
      simulate(seed);
    }
  }

  private static void simulate(long seed) {
    try {
      SimulatedCluster cluster = new SimulatedCluster(seed);
      for (int step = 0; step < STEPS; step++) {
        cluster.step();
      }
      cluster.heal();
      for (int round = 0; round < 3; round++) {
        cluster.tamper();
        cluster.heal();
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
