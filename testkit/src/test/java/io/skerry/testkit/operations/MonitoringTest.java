package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The probes and metrics follow what happens in the cluster.
@Tag("e2e")
@FaultCluster
class MonitoringTest {
  private static final List<String> METADATA = List.of("m1", "m2", "m3");
  private static final List<String> STORAGE = List.of("s1", "s2", "s3", "s4");
  private static final List<HealthStatus> STATES =
      List.of(HealthStatus.OK, HealthStatus.DEGRADED, HealthStatus.FAILED);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final LocalCluster cluster;

  MonitoringTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  private double sum(List<String> nodes, String name, String... labels) throws IOException {
    double total = 0;
    for (String node : nodes) {
      total += StatusPages.sum(cluster, node, name, labels);
    }
    return total;
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).untilAsserted(assertion);
  }

  private void awaitReadiness(String node, int status) {
    eventually(() -> assertEquals(status, StatusPages.status(cluster, node, "/readyz"), node));
  }

  /// `Stat` is multiplexed and may run on the event loop; `GetAcl` is an ordinary gRPC call.
  @Test
  void eachCallIsCountedOnceWithItsErrorCode() throws IOException {
    try (Skerry admin = Skerry.connect(cluster.config("admin", "a").withoutCaches())) {
      Contents.write(admin.files(), "/demo/plain", new byte[1]);
      for (int call = 0; call < 20; call++) {
        assertThrows(IOException.class, () -> admin.files().stat("/demo/plain/child"));
        assertThrows(IOException.class, () -> admin.files().attributes().acl("/demo/plain/child"));
      }
    }
    for (String method : List.of("method=Stat", "method=GetAcl")) {
      assertEquals(20, sum(METADATA, "skerry_rpc_errors_total", method, "code=NOT_A_DIRECTORY"));
      assertTrue(sum(METADATA, "skerry_rpc_duration_seconds_count", method, "kind=unary") >= 20);
    }
    assertEquals(0, sum(METADATA, "skerry_rpc_requests_total", "method=Multiplex"));
  }

  @Test
  void transfersAreTimedAndOneServerReportsUsage() throws IOException {
    String label;
    try (Skerry admin = cluster.connect("admin")) {
      label = "namespace=#" + admin.cluster().createNamespace(TestNamespaces.plain("usage")).id();
      Contents.write(admin.files(), "/usage/file", Contents.of(1, 3_000_000));
      assertEquals(3_000_000, Contents.read(admin.files(), "/usage/file").length);
    }
    eventually(() -> assertEquals(3e6, sum(METADATA, "skerry_namespace_used_bytes", label)));
    for (String node : METADATA) {
      assertFalse(StatusPages.text(cluster, node).contains("\"usage\""));
    }
    for (String operation : List.of("read", "write", "sync")) {
      assertTrue(
          sum(STORAGE, "skerry_storage_disk_" + operation + "_duration_seconds_sum") > 0,
          operation);
    }
    eventually(() ->
        assertTrue(sum(STORAGE, "skerry_rpc_requests_total", "method=Read", "kind=stream") > 0));
    assertTrue(sum(METADATA, "skerry_raft_commit_duration_seconds_sum") > 0);
    assertTrue(sum(METADATA, "skerry_raft_log_sync_duration_seconds_sum") > 0);

    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().deleteNamespace("usage", /* recursive= */ true);
    }
    for (String node : METADATA) {
      await().atMost(TIMEOUT).until(() -> !StatusPages.text(cluster, node).contains("\"usage\""));
    }
  }

  @Test
  void aMassRewriteIsReportedWithTheCommandThatEndsIt(@TempDir Path home) throws IOException {
    byte[] text = "minutes of the meeting\n".repeat(100).getBytes(StandardCharsets.UTF_8);
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      admin
          .cluster()
          .createNamespace(NamespaceSpec.of("office").withDefaultRole(NamespaceRole.WRITER));
      alice.files().createDirectory("/office/payroll", 0700);
      for (int i = 0; i < 20; i++) {
        Contents.write(alice.files(), "/office/payroll/" + i, text);
      }
      for (int i = 0; i < 20; i++) {
        Contents.overwrite(
            alice.files(), "/office/payroll/" + i, Contents.of(i, i == 0 ? 600_000 : 3_000));
      }
      eventually(() -> assertEquals(1, massRewrites()));
      HealthProblem alert =
          HealthQueries.problems(admin.cluster(), ProblemCode.MASS_REWRITE).getFirst();
      assertTrue(alert.description().startsWith("alice"), alert.description());
      assertEquals(
          List.of(alert), HealthQueries.problems(alice.cluster(), ProblemCode.MASS_REWRITE));
      assertTrue(HealthQueries.hasProblem(bob.cluster(), ProblemCode.MASS_REWRITE));
      String leader = cluster.awaitLeader(0);
      for (String shown :
          List.of(bob.cluster().health().toString(), StatusPages.text(cluster, leader))) {
        assertFalse(shown.contains("alice") || shown.contains("payroll"), shown);
      }

      String undo = alert.operatorAction().split("run: skerry ", -1)[1] + " --yes";
      CliRun.of(cluster, home, List.of("admin")).succeed(undo.split(" "));
      for (int i = 0; i < 20; i++) {
        assertArrayEquals(text, Contents.read(alice.files(), "/office/payroll/" + i));
      }
      await()
          .atMost(TIMEOUT)
          .until(() -> !HealthQueries.hasProblem(admin.cluster(), ProblemCode.MASS_REWRITE));
    }
  }

  private double massRewrites() throws IOException {
    return StatusPages.sum(cluster, cluster.awaitLeader(0), "skerry_mass_rewrites");
  }

  @Test
  void administratorCertificateIsObserved() throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      var _ = admin.cluster().health();
      List<Instant> seen = new ArrayList<>();
      for (String node : METADATA) {
        String name = "skerry_admin_certificate_expiry_timestamp_seconds";
        seen.add(Instant.ofEpochSecond((long) StatusPages.sum(cluster, node, name)));
      }
      assertTrue(seen.contains(admin.credentialsExpireAt()), seen.toString());
    }
  }

  @Test
  void lostQuorumFailsReadinessButNotLiveness() throws IOException {
    METADATA.forEach(node -> awaitReadiness(node, 200));
    eventually(() -> assertEquals(3, sum(METADATA, "skerry_raft_voters_reachable", "group=1")));
    cluster.kill("m3");
    List<String> remaining = List.of("m1", "m2");
    eventually(() -> assertEquals(2, sum(remaining, "skerry_raft_voters_reachable", "group=1")));
    remaining.forEach(node -> awaitReadiness(node, 200));

    String survivor = cluster.awaitLeader(1);
    String follower = survivor.equals("m1") ? "m2" : "m1";
    cluster.kill(follower);
    for (String node : List.of(survivor, "s1")) {
      awaitReadiness(node, 503);
      assertEquals(200, StatusPages.status(cluster, node, "/livez"));
    }
    await()
        .atMost(TIMEOUT)
        .until(() -> !StatusPages.text(cluster, survivor).contains("skerry_namespace_used_bytes"));

    List.of(follower, "m3").forEach(cluster::restart);
    METADATA.forEach(node -> awaitReadiness(node, 200));
    STORAGE.forEach(node -> awaitReadiness(node, 200));
  }

  /// Accepts any status, because a previous test may have left missing replicas.
  @Test
  void healthMetricMatchesHealthReport() {
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            int status = STATES.indexOf(admin.cluster().health().status());
            String metrics = StatusPages.text(cluster, cluster.awaitLeader(0));
            assertTrue(
                metrics.contains("\nskerry_health_status " + status + ".0"),
                "expected status " + status);
          });
    }
  }
}
