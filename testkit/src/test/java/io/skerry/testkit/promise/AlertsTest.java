package io.skerry.testkit.promise;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.PrivateCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The alerts of the distribution ask for figures that servers have.
@ExtendWith(PrivateCluster.class)
class AlertsTest {
  private static final Path ALERTS = Path.of("../deploy/src/dist/prometheus/skerry-alerts.yml");
  private static final List<String> STATES = List.of("ok", "degraded", "failed");
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Pattern FIGURE = Pattern.compile("\\bskerry_[a-z_]+");

  @Test
  void everyFigureIsThere(LocalCluster cluster) throws IOException {
    String shown =
        StatusPages.text(cluster, cluster.awaitLeader(0)) + StatusPages.text(cluster, "s1");
    Set<String> asked =
        FIGURE
            .matcher(Files.readString(ALERTS))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(asked.size() > 5, asked.toString());
    List<String> missing =
        asked.stream()
            .filter(
                name -> !shown.contains("\n" + name + '{') && !shown.contains("\n" + name + ' '))
            .toList();
    assertEquals(List.of(), missing);
  }

  /// Who had the cluster before may have left copies to be made.
  @Test
  void theFigureOfHealthIsWhatHealthSays(LocalCluster cluster) {
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> {
                int status = STATES.indexOf(admin.cluster().health().status());
                String shown = StatusPages.text(cluster, cluster.awaitLeader(0));
                assertTrue(
                    shown.contains("\nskerry_health_status " + status + ".0"), "not " + status);
              });
    }
  }
}
