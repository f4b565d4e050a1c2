package io.skerry.sync.internal.engine;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `-Dhistories=N` [Simulation]s with consecutive seeds, starting at `-Dseed`. With
/// `-Dverbose=true`, the trace of a failure shows the trees around each pass.
class SyncSimulationTest {
  @ParameterizedTest
  @CsvSource({
    "CONCURRENT,false,20",
    "SINGLE_WRITER,false,25",
    "CONCURRENT,true,15",
    "SINGLE_WRITER,true,15",
    "FAILOVER,false,15",
    "RESTORE,false,15"
  })
  void clientsConvergeWithoutLosingContent(Simulation.Workload workload, boolean sites, int usual)
      throws IOException {
    long first = Long.getLong("seed", new Random().nextLong());
    int histories = Integer.getInteger("histories", usual);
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

  /// Histories that once failed, most of them by widening permissions.
  @ParameterizedTest
  @CsvSource({
    "100469, CONCURRENT, false",
    "20404156, CONCURRENT, false",
    "20401104, RESTORE, false",
    "101276, CONCURRENT, false",
    "101448, CONCURRENT, false",
    "101510, CONCURRENT, false",
    "101704, CONCURRENT, false",
    "500422, CONCURRENT, false",
    "500433, CONCURRENT, false",
    "300206, SINGLE_WRITER, false",
    "900057, SINGLE_WRITER, true",
    "8837379556964594672, SINGLE_WRITER, false",
    "-1970331874424286571, FAILOVER, false",
    "-6077776841115946011, FAILOVER, false",
    "202, FAILOVER, false",
    "100019, FAILOVER, false",
    "101401, FAILOVER, false",
    "102183, FAILOVER, false",
    "102907, FAILOVER, false",
    "102971, FAILOVER, false",
    "201717, FAILOVER, false",
    "401467, FAILOVER, false",
    "502285, FAILOVER, false",
    "601546, FAILOVER, false",
    "104013, FAILOVER, false",
    "202160, FAILOVER, false",
    "300847, FAILOVER, false",
    "302366, FAILOVER, false",
    "302716, FAILOVER, false",
    "302823, FAILOVER, false",
    "402138, FAILOVER, false",
    "600351, FAILOVER, false",
    "702400, FAILOVER, false",
    "1000025, RESTORE, false",
    "2000012, RESTORE, false",
    "2000234, RESTORE, false",
    "2000096, RESTORE, false",
    "2000194, RESTORE, false",
    "3000197, FAILOVER, false",
    "5000129, FAILOVER, false",
    "2300110, SINGLE_WRITER, false",
    "2300149, SINGLE_WRITER, false",
    "3000314, SINGLE_WRITER, false",
    "3000023, RESTORE, false",
    "20000063, RESTORE, false",
    "20200104, RESTORE, false",
    "20400232, FAILOVER, false",
    "20400069, SINGLE_WRITER, false",
    "20401075, RESTORE, false",
    "20402034, RESTORE, false",
    "20303006, FAILOVER, false",
    "20304039, SINGLE_WRITER, false",
    "20305050, RESTORE, false",
    "20305205, RESTORE, false",
    "20305049, SINGLE_WRITER, false",
    "20305071, CONCURRENT, false",
    "20306037, RESTORE, false",
    "20101110, SINGLE_WRITER, false",
    "20101231, SINGLE_WRITER, true",
    "10003243, CONCURRENT, false",
    "10002150, SINGLE_WRITER, false",
    "10003112, SINGLE_WRITER, false",
    "2200005, CONCURRENT, false",
    "5199286990424506332, CONCURRENT, false",
    "20260517, CONCURRENT, true",
    "3353598386856074231, CONCURRENT, false"
  })
  void regressions(long seed, Simulation.Workload workload, boolean sites) throws IOException {
    try (Simulation simulation = new Simulation(seed, workload, sites)) {
      simulation.run();
    }
  }
}
