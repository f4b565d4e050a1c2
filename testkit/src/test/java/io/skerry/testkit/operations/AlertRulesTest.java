package io.skerry.testkit.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Evaluates the distribution's alerting rules with Prometheus's own rule tester.
@Tag("e2e")
@Requires(Requires.Feature.PROMTOOL)
class AlertRulesTest {
  private static final Path RULES = Path.of("../deploy/src/dist/prometheus/skerry-alerts.yml");
  private static final Path CASES = Path.of("../deploy/src/test/prometheus/skerry-alerts-test.yml");

  @Test
  void casesPass(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", CASES.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(promtool.waitFor(3, TimeUnit.MINUTES), "promtool did not finish");
      assertEquals(0, promtool.exitValue(), Files.readString(output));
    } finally {
      promtool.destroyForcibly();
    }
  }

  @Test
  void everyAlertHasQuietAndFiringCases() throws IOException {
    List<String> alerts = names(RULES, "- alert: (\\w+)");
    String expectation = "alertname: (\\w+),?\\s+eval_time: \\w+,?\\s+exp_alerts:\\s+";
    assertFalse(alerts.isEmpty());
    assertEquals(alerts, names(CASES, expectation + "\\[]"), "quiet cases");
    assertEquals(alerts, names(CASES, expectation + "- exp_labels"), "firing cases");
  }

  private static List<String> names(Path file, String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .map(it -> it.group(1))
        .distinct()
        .sorted()
        .toList();
  }
}
