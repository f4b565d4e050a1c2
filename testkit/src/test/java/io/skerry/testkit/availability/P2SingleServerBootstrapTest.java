package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P2: a server that bootstrapped a cluster alone does not bootstrap again after losing its data.
@Tag("e2e")
class P2SingleServerBootstrapTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void serverDoesNotBootstrapAgainAfterDataLoss() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"))) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      cli.succeed("mkdir", "/demo/before");
      Path data = cluster.server("m1").directory().resolve("data");
      cluster.stop("m1");
      Files.move(data.resolve("group-1"), directory.resolve("away"));
      cluster.restart("m1");
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> hasLeader(cluster, 0));
      assertFalse(hasLeader(cluster, 1), "the server bootstrapped the group a second time");

      cluster.stop("m1");
      Files.move(data.resolve("group-1"), directory.resolve("empty"));
      Files.move(directory.resolve("away"), data.resolve("group-1"));
      cluster.restart("m1");
      assertTrue(cli.succeed("ls", "/demo").contains("before"));
    }
  }

  private static boolean hasLeader(LocalCluster cluster, int group) throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      return admin.cluster().describe().groups().get(group).leader().isPresent();
    }
  }
}
