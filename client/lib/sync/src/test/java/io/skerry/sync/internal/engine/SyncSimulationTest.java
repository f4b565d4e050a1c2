package io.skerry.sync.internal.engine;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `-Dhistories=N` [Simulation]s with consecutive seeds, starting at `-Dseed`.
class SyncSimulationTest {
  @ParameterizedTest
  @CsvSource({"CONCURRENT,false", "SINGLE_WRITER,false", "CONCURRENT,true", "SINGLE_WRITER,true"})
  void clientsConvergeWithoutLosingContent(Simulation.Workload workload, boolean sites)
      throws IOException {
    long first = Long.getLong("seed", new Random().nextLong());
    int histories = Integer.getInteger("histories", sites ? 15 : 30);
    System.out.printf("%s: -Dseed=%d -Dhistories=%d%n", workload, first, histories);
    for (int i = 0; i < histories; i++) {
      Simulation simulation = new Simulation(first + i, workload, sites);
      try (simulation) {
        simulation.run();
      } catch (AssertionError | IOException | RuntimeException e) {
        simulation.trace.forEach(System.out::println);
        throw new AssertionError("-Dseed=" + (first + i) + ": " + e.getMessage(), e);
      }
    }
  }

  /// Histories that once dropped the ACL of a moved file or, in the last case, never converged.
  @ParameterizedTest
  @ValueSource(longs = {100469, 101276, 101448, 101510, 101704, 3353598386856074231L})
  void regressions(long seed) throws IOException {
    try (Simulation simulation = new Simulation(seed, Simulation.Workload.CONCURRENT, false)) {
      simulation.run();
    }
  }
}
