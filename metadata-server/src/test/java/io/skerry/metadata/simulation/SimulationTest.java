package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Three replicas, one log of changes, and a naive model beside them.
///
/// Leaders lose batches before they commit, callers repeat their requests, followers lag. Every
/// outcome must be the model's, every replica must end equal, and what must hold of the rows holds.
/// A failure names its seed; `-Dseed=` runs it again, `-Dcommands=` for longer or shorter.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {
  /// Of users, each compared with the model. Those of the service and repetitions come on top.
  private static final int COMMANDS = Integer.getInteger("commands", 10_000);

  private static final int SEEDS = Math.min(10, Integer.getInteger("seeds", 4));

  @Test
  void replicasAgreeWithTheModelAndEverythingOccurs() throws Exception {
    Tally together = new Tally();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      List<Future<Tally>> runs =
          LongStream.rangeClosed(1, SEEDS)
              .mapToObj(seed -> threads.submit(() -> mostlyDone(seed)))
              .toList();
      for (Future<Tally> run : runs) {
        together.add(run.get());
      }
    }
    together.requireEverything();
  }

  @Test
  void replicasAgreeWithTheModelForAnySeed(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    simulate(seed);
  }

  /// Not asked of a seed by chance: a rare one would fail for no fault of the rules.
  private static Tally mostlyDone(long seed) {
    Tally tally = simulate(seed);
    double done = tally.shareDone();
    assertTrue(done >= 0.6, () -> "seed " + seed + ": only " + done + " of the commands succeeded");
    return tally;
  }

  private static Tally simulate(long seed) {
    Simulation simulation = new Simulation(seed);
    try {
      while (simulation.tally().commands() < COMMANDS) {
        simulation.step();
      }
      simulation.finish();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
    return simulation.tally();
  }
}
