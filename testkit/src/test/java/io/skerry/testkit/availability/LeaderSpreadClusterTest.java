package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Writers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A restarted metadata server leads a data group again, and no write fails meanwhile.
@Tag("e2e")
@Tag("long")
@Order(2)
class LeaderSpreadClusterTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void restartedServerReceivesItsShareOfLeaders() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(ClusterSpec.standard(), directory);
        Skerry admin = cluster.connect("admin")) {
      List<String> paths = List.of("/demo/w", "/two/w", "/three/w");
      admin.cluster().createNamespace(TestNamespaces.plain("two").withDedicatedGroup(true));
      admin.cluster().createNamespace(TestNamespaces.plain("three").withDedicatedGroup(true));
      List<Writers> writers = new ArrayList<>();
      try {
        for (String path : paths) {
          writers.add(Writers.start(admin.files(), path, 1, Duration.ofMillis(100)));
        }
        String restarted = cluster.awaitLeader(1);
        cluster.stop(restarted);
        writers.forEach(Writers::awaitMore);
        cluster.restart(restarted);

        await()
            .atMost(Duration.ofMinutes(2))
            .pollInterval(Duration.ofSeconds(1))
            .until(
                () -> Stream.of(1, 2, 3).map(cluster::awaitLeader).sorted().toList(),
                List.of("m1", "m2", "m3")::equals);
        writers.forEach(Writers::awaitMore);
      } finally {
        writers.forEach(Writers::close);
      }
      for (int i = 0; i < paths.size(); i++) {
        Writers.check(admin.files(), paths.get(i), writers.get(i).written());
      }
    }
  }
}
