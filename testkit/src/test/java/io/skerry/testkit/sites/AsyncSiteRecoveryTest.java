package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.metadata.server.Main;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Job;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows a file from the synchronous site a (s1, s3) to the asynchronous site b (s2, s4), and
/// recovers it there after a is lost with a newer version in the backlog.
@Tag("e2e")
class AsyncSiteRecoveryTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final byte[] OLD = Contents.of(1, 300_000);
  private static final byte[] NEW = Contents.of(2, 200_000);

  @TempDir Path directory;

  @Test
  void recoveryPointSurvivesTheLossOfTheSynchronousSite() throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 4, 2, "256m").withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"))) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      cli.succeed("namespace", "create", "far", "--sites", "a=2,b=2", "--async-sites", "b");
      try (Skerry client = Skerry.connect(cluster.config("admin", "b"))) {
        Contents.write(client.files(), "/far/f", OLD);
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .untilAsserted(() ->
                assertArrayEquals(
                    OLD,
                    Contents.read(
                        client.files(), "/far/.snapshots/" + recoveryPoint(client) + "/f")));
        client.cluster().pauseJob(Job.REPAIR, Duration.ofHours(1));
        Files.write(cli.home().resolve("new"), NEW);
        cli.succeed("put", "-f", "new", "/far/f");
        assertArrayEquals(NEW, Contents.read(client.files(), "/far/f"));
        assertBacklogIsReported(cluster, cli, client);
      }
      List.of("s1", "s3", "m1").forEach(cluster::kill);
      Path backup = directory.resolve("backup");
      var _ =
          Main.recoverFromQuorumLoss(
              backup,
              directory.resolve("cluster/keys/master.key"),
              List.of(cluster.server("m1").directory().resolve("data")));
      cluster.restoreMetadata(backup);
      recover(cluster);
    }
  }

  private static void assertBacklogIsReported(LocalCluster cluster, CliRun cli, Skerry client)
      throws IOException {
    assertEquals(
        List.of("a"),
        client.statistics().nodes().stream()
            .filter(it -> it.bytesWritten() > 0)
            .map(it -> it.site())
            .toList());
    assertTrue(cli.succeed("namespace", "show", "far").contains("b, backlog 200000 bytes"));
    assertTrue(cli.succeed("namespace", "show", "--json", "far").contains("auto-site-b-"));
    assertTrue(cli.run(List.of("health")).out().contains("b, backlog 200000 bytes"));
    assertTrue(
        client.cluster().health().problems().stream()
            .noneMatch(it -> it.subject().kind() == Subject.Kind.REPLICAS));
    int id =
        client.cluster().namespaces().stream()
            .filter(it -> it.name().equals("far"))
            .findFirst()
            .orElseThrow()
            .id();
    String metric = "skerry_async_site_backlog_bytes{namespace=\"#" + id + "\",site=\"b\"}";
    await().atMost(TIMEOUT).until(() -> StatusPages.metric(cluster, "m1", metric) == NEW.length);
  }

  private void recover(LocalCluster cluster) throws IOException {
    CliRun cli = CliRun.of(cluster, directory.resolve("recovery"), List.of("admin"));
    try (Skerry client = Skerry.connect(cluster.config("admin", "b"))) {
      String point = recoveryPoint(client);
      assertTrue(
          client.files().snapshots().list("far").stream()
              .anyMatch(it -> it.name().equals(point) && it.schedule().isEmpty()));
      cli.succeed("namespace", "set", "far", "sites=b=2", "async-sites=none");
      cli.succeed("snapshot", "restore", "--yes", "far", point);
      // The storage nodes must first learn of the new incarnation.
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> assertArrayEquals(OLD, Contents.read(client.files(), "/far/f")));
      Contents.write(client.files(), "/far/g", NEW);
    }
  }

  private static String recoveryPoint(Skerry client) throws IOException {
    return client.cluster().namespaces().stream()
        .flatMap(it -> it.asyncSiteStatus().stream())
        .flatMap(it -> it.recoveryPoint().stream())
        .findFirst()
        .orElseThrow()
        .snapshot();
  }
}
