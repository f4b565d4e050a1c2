package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.proto.types.Job;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An administrator can pause and resume background jobs.
@Tag("e2e")
@FaultCluster
class PausedJobsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int FILES = 8;
  private static final int BYTES = 100_000; // too large to be stored inline

  /// The only node at its site, and therefore a member of every placement group.
  private static final String NODE = "s2";

  @TempDir Path directory;

  @AfterEach
  void resume(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().pauseJob(Job.REPAIR, Duration.ZERO);
    }
  }

  @Test
  void missingReplicasAreNotRepairedWhileRepairIsPaused(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      write(alice, "before");
      assertEquals(0, cli.run(List.of("job", "pause", "repair", "1h")).exitCode());
      assertTrue(cli.run(List.of("job", "list")).out().contains("paused for 60 min"));
      assertTrue(cli.run(List.of("explain", "repair")).out().contains("skerry job resume repair"));

      cluster.kill(NODE);
      write(alice, "without");
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().missingReplicas() > 0);
      cluster.restart(NODE);
      alice.files().deleteTreePermanently("/demo/before");
      // Delete and fetch tasks arrive in the same heartbeat responses, so a deletion shows that the
      // node would also have received any fetch task.
      await().atMost(TIMEOUT).until(() -> metric(cluster, "deleted") > 0);
      assertEquals(0, metric(cluster, "fetched"));
      HealthReport health = admin.cluster().health();
      assertTrue(health.missingReplicas() > 0, health.toString());

      assertEquals(0, cli.run(List.of("job", "resume", "repair")).exitCode());
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().missingReplicas() == 0);
      assertTrue(metric(cluster, "fetched") > 0);

      CliRun.Result unknown = cli.run(List.of("job", "pause", "lunch", "1h"));
      assertEquals(1, unknown.exitCode());
      assertTrue(unknown.err().contains("skerry job list"), unknown.err());
    }
  }

  private static double metric(LocalCluster cluster, String suffix) {
    return StatusPages.metric(cluster, NODE, "skerry_storage_chunks_" + suffix);
  }

  private static void write(Skerry alice, String name) throws IOException {
    alice.files().createDirectory("/demo/" + name, 0755);
    for (int i = 0; i < FILES; i++) {
      Contents.write(alice.files(), "/demo/" + name + "/f" + i, Contents.of(i, BYTES));
    }
  }
}
