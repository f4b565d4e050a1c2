package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.PrivateCluster;
import io.skerry.testkit.support.StatusPages;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The health metric that the alerts rely on agrees with `skerry health`.
@ExtendWith(PrivateCluster.class)
class AlertsTest {
  private static final List<String> STATES = List.of("ok", "degraded", "failed");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Accepts any status, because a previous test may have left missing replicas.
  @Test
  void healthMetricMatchesHealthReport(LocalCluster cluster) {
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                int status = STATES.indexOf(admin.cluster().health().status());
                String metrics = StatusPages.text(cluster, cluster.awaitLeader(0));
                assertTrue(
                    metrics.contains("\nskerry_health_status " + status + ".0"),
                    "expected status " + status);
              });
    }
  }
}
