package io.skerry.testkit.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.ReportedSyncJob;
import io.skerry.client.admin.SyncJobs;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.HealthQueries;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests the cluster's record of sync jobs.
@Tag("e2e")
class SyncJobReportTest {
  @TempDir Path directory;

  @Test
  void reportsArePrivateAndSurviveFailover() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(new ClusterSpec(3, 0, 1, "192m"), directory);
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      SyncJobs own = alice.cluster().syncJobs();
      SyncJobs others = bob.cluster().syncJobs();
      SyncJobs all = admin.cluster().syncJobs();
      own.report(status("j0", SyncJobStatus.State.IDLE, Duration.ofHours(3)));
      own.report(status("j1", SyncJobStatus.State.PAUSED, Duration.ofHours(3)));
      SyncJobStatus.State[] states = SyncJobStatus.State.values();
      for (int i = 0; i < 60; i++) { // more than a page
        others.report(status("j" + i, states[i % states.length], Duration.ZERO));
      }

      cluster.stop(cluster.awaitLeader(0));

      assertEquals(
          List.of(true, false), own.list().stream().map(ReportedSyncJob::overdue).toList());
      ReportedSyncJob job = own.list().getFirst();
      assertEquals(
          status("j0", SyncJobStatus.State.IDLE, job.sinceLastReport().plusHours(3)), job.status());
      assertEquals(60, others.list().size());
      assertEquals(62, all.list().size());
      HealthReport health = admin.cluster().health();
      assertTrue(
          HealthQueries.hasActivity(
              admin.cluster(), NoticeCode.SYNC_JOBS_OVERDUE, Subject.CLUSTER));
      assertTrue(health.activities().toString().contains("1 of 62 sync job(s) overdue"));
      assertFalse(health.problems().toString().contains("sync job"));
      URI metrics =
          URI.create("http://" + cluster.statusAddress(cluster.awaitLeader(0)) + "/metrics");
      try (InputStream in = metrics.toURL().openStream()) {
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(
            text.lines().anyMatch(it -> it.matches("skerry_sync_jobs_overdue.* 1(\\.0)?")), text);
      }

      assertScopedTokenIsRefused(alice);
      CliRun operator = CliRun.ofNewOperator(cluster, directory.resolve("home"), "oncall");
      assertTrue(operator.succeed("sync", "status", "--all").contains("j59"));
      assertFails(ErrorCode.NOT_PERMITTED, () -> others.remove("alice", "j0"));
      all.remove("alice", "j0");
      own.remove("j1");
      assertFails(ErrorCode.NOT_FOUND, () -> own.remove("j1"));
      assertEquals(60, all.list().size());
      assertFalse(
          HealthQueries.hasActivity(
              admin.cluster(), NoticeCode.SYNC_JOBS_OVERDUE, Subject.CLUSTER));
    }
  }

  private static void assertScopedTokenIsRefused(Skerry user) throws SkerryException {
    NewAccessToken token =
        user.cluster().createAccessToken("", "", Duration.ofHours(1), new TokenScope(true, ""));
    try (Skerry scoped =
        Skerry.connect(
            ClientConfig.ofToken(TokenLogin.login(token.text(), Duration.ofSeconds(30))))) {
      SyncJobs jobs = scoped.cluster().syncJobs();
      assertFails(ErrorCode.PERMISSION_DENIED, jobs::list);
      assertFails(
          ErrorCode.PERMISSION_DENIED,
          () -> jobs.report(status("j0", SyncJobStatus.State.IDLE, Duration.ZERO)));
    }
  }

  private static SyncJobStatus status(String id, SyncJobStatus.State state, Duration age) {
    return new SyncJobStatus(
        id,
        "docs",
        "laptop",
        "/demo/docs",
        state,
        Optional.of(age),
        Duration.ofHours(1),
        1,
        2,
        3,
        4,
        SyncJobStatus.printable("line\n".repeat(500)));
  }

  private static void assertFails(ErrorCode code, Executable call) {
    SkerryException e = assertThrows(SkerryException.class, call);
    assertEquals(code, e.errorCode(), e::toString);
  }
}
