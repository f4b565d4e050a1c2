package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs random commands on three replicas and compares the results with a reference model.
///
/// Leaders lose uncommitted batches, clients retry requests and followers lag. Every outcome must
/// match the model, all replicas must end up identical, and the row invariants must hold. A failure
/// prints its seed. Use `-Dseed=` to reproduce it and `-Dcommands=` to set the run length.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {
  /// Number of user commands per run, excluding background commands and retries.
  private static final int COMMANDS = Integer.getInteger("commands", 10_000);

  /// The same for the short run of the default tier.
  private static final int SHORT_COMMANDS = Integer.getInteger("commands", 3_000);

  private static final int SEEDS = Math.min(10, Integer.getInteger("seeds", 4));

  private static final Set<Class<?>> TIERING_COMMANDS = ConcurrentHashMap.newKeySet();

  @Test
  @Tag("e2e")
  @Tag("long")
  void replicasMatchModelAndAllOutcomesAreCovered() throws Exception {
    OutcomeCoverage total = new OutcomeCoverage();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      List<Future<OutcomeCoverage>> runs =
          LongStream.rangeClosed(1, SEEDS)
              .mapToObj(seed -> threads.submit(() -> simulateAndCheckSuccessRate(seed)))
              .toList();
      for (Future<OutcomeCoverage> run : runs) {
        total.add(run.get());
      }
    }
    total.assertComplete();
    assertEquals(SimulatedTiering.COMMANDS, TIERING_COMMANDS);
  }

  @Test
  void replicasMatchModelForRandomSeed(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    simulate(seed, SHORT_COMMANDS);
  }

  /// Also requires most commands to succeed. Used only for fixed seeds, because a random seed could
  /// miss the threshold by chance.
  private static OutcomeCoverage simulateAndCheckSuccessRate(long seed) {
    OutcomeCoverage coverage = simulate(seed, COMMANDS);
    double successRate = coverage.successRate();
    assertTrue(
        successRate >= 0.6,
        () -> "seed " + seed + ": only " + successRate + " of the commands succeeded");
    return coverage;
  }

  private static OutcomeCoverage simulate(long seed, int commands) {
    Simulation simulation = new Simulation(seed);
    try {
      while (simulation.coverage().commands() < commands) {
        simulation.step();
      }
      simulation.finish();
      TIERING_COMMANDS.addAll(simulation.tieringCommands());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
    return simulation.coverage();
  }
}
