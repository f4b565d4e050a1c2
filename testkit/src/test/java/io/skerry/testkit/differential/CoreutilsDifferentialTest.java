package io.skerry.testkit.differential;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Compares the file commands with GNU coreutils on generated trees and operands: resulting trees,
/// exit codes, and the output of `cat` and `du`. `-Dscenarios=N` sets the length of the run.
@Tag("e2e")
@Tag("long")
@Requires({Requires.Feature.ROOT, Requires.Feature.ATTRIBUTE_TOOLS})
@ExtendWith(SharedCluster.class)
class CoreutilsDifferentialTest {
  @Test
  void commandsAgreeWithCoreutils(LocalCluster cluster, @TempDir Path home, TestReporter reporter)
      throws IOException {
    long first = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(first));
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    List<String> failures = new ArrayList<>();
    Map<String, Integer> outcomes = new TreeMap<>();
    try (Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < Integer.getInteger("scenarios", 12); i++) {
        Scenario scenario = new Scenario(first + i, cli, alice.files());
        List<String> discrepancies = scenario.run();
        scenario.outcomes().forEach(outcome -> outcomes.merge(outcome, 1, Integer::sum));
        if (!discrepancies.isEmpty()) {
          Path script = Path.of("target", "differential-" + (first + i) + ".sh");
          Files.writeString(script, scenario.transcript());
          failures.add(
              "Repeat with -Dseed=%d -Dscenarios=1; see %s%n%s"
                  .formatted(first + i, script, String.join("\n", discrepancies)));
        }
      }
    }
    reporter.publishEntry("commands by exit code", outcomes.toString());
    assertTrue(failures.isEmpty(), () -> String.join("\n\n", failures));
  }
}
