package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.Subject;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.MetadataJoins;
import io.skerry.testkit.support.StatusPages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P1 and P6 for a namespace whose metadata group is created at runtime and whose voters change.
@Tag("e2e")
@Order(1)
class P1DedicatedGroupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int GROUP = 2;
  private static final byte[] CONTENT = Contents.of(1, 300_000);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void dedicatedGroupSurvivesFailuresAndVoterChanges() throws Exception {
    ClusterSpec spec = ClusterSpec.standard().withSites(3);
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = Skerry.connect(cluster.config("admin", "a").withCallTimeout(TIMEOUT))) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));

      // Two servers miss the creation. On restart, m3 must discover the group and s3 must fetch its
      // chunks.
      cluster.stop("m3");
      List<HealthProblem> problems = admin.cluster().health().problems();
      assertTrue(
          problems.stream().anyMatch(it -> it.subject().equals(Subject.metadataServer("m3"))),
          "a clean shutdown must be reported immediately: " + problems);
      cluster.stop("s3");
      cli.succeed("namespace", "create", "lake", "--dedicated-group");
      Contents.write(admin.files(), "/lake/first", CONTENT);
      assertEquals(
          1, admin.cluster().createNamespace(TestNamespaces.plain("next")).metadataGroup());
      cluster.restart("m3");
      cluster.restart("s3");
      MetadataJoins.addLearner(cluster, cli, "m4", "far");
      awaitHealthy(admin);
      assertTrue(StatusPages.metric(cluster, "s3", "skerry_storage_chunks_fetched") > 0);

      cli.succeed("namespace", "set", "lake", "voters=m2,m3,m4");
      await().atMost(TIMEOUT).until(() -> voters(admin, GROUP), List.of("m2", "m3", "m4")::equals);
      awaitHealthy(admin);
      assertEquals(List.of("m1", "m2", "m3"), voters(admin, 1));
      assertTrue(cli.run(List.of("node", "remove", "m4")).err().contains("a voter of /lake"));

      // m4 is not a voter in the root group, but leads this group and is needed for its quorum.
      cli.succeed("namespace", "set", "lake", "leader-site=far");
      await().atMost(TIMEOUT).until(() -> cluster.awaitLeader(GROUP).equals("m4"));
      cluster.kill("m2");
      Contents.write(admin.files(), "/lake/second", CONTENT);
      cluster.kill("m4");
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().status() == HealthStatus.FAILED);
      cli.assertReportsFailure(
          List.of("explain", "/lake/first"),
          "metadata group 2: no quorum",
          "unavailable: /lake",
          "group 2: learner",
          "site far: 0 of 1");
      Contents.write(admin.files(), "/demo/goes-on", CONTENT);

      cluster.restart("m2");
      cli.succeed("namespace", "set", "lake", "voters=default");
      await().atMost(TIMEOUT).until(() -> voters(admin, GROUP), List.of("m1", "m2", "m3")::equals);
      assertArrayEquals(CONTENT, Contents.read(admin.files(), "/lake/first"));
      assertArrayEquals(CONTENT, Contents.read(admin.files(), "/lake/second"));
    }
  }

  private static void awaitHealthy(Skerry admin) {
    await().atMost(TIMEOUT).until(() -> admin.cluster().health().problems(), List::isEmpty);
  }

  private static List<String> voters(Skerry admin, int group) throws SkerryException {
    return admin.cluster().describe().groups().get(group).members().stream().sorted().toList();
  }
}
