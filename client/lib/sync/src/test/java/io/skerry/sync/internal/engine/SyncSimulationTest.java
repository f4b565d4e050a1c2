package io.skerry.sync.internal.engine;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
}
