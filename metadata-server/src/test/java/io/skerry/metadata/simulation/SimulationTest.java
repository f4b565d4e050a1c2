package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestReporter;

/// Three replicas, one log of changes, and a naive model beside them.
///
/// Leaders lose batches before they commit, callers repeat their requests, followers lag. Every
/// outcome must be the model's, every replica must end equal, and what must hold of the rows holds.
/// A failure names its seed; `-Dseed=` runs it again, `-Dsteps=` for longer. A step is four or five
/// commands.
class SimulationTest {
  private static final int STEPS = Integer.getInteger("steps", 1_000);

  /// The last two once found the model wrong about files of trees that were deleted.
  private static final List<Long> SEEDS =
      List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 3874768451338339087L, -6319827436091644045L);

  @TestFactory
  Stream<DynamicTest> replicasAgreeWithTheModel() {
    Tally together = new Tally();
    Stream<DynamicTest> seeds =
        SEEDS.stream()
            .map(
                seed ->
                    DynamicTest.dynamicTest("seed " + seed, () -> together.add(mostlyDone(seed))));
    DynamicTest everything =
        DynamicTest.dynamicTest("every command succeeded and failed", together::requireEverything);
    return Stream.concat(seeds, Stream.of(everything));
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
      for (int step = 0; step < STEPS; step++) {
        simulation.step();
      }
      simulation.finish();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
    return simulation.tally();
  }
}
