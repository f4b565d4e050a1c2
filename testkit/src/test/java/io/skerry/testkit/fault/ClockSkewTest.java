package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.transport.security.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Wall-clock skew at startup and at runtime: `health` reports the server and the offset, and files
/// stay accessible.
@Order(1)
@Tag("e2e")
@Tag("long")
@Requires(Feature.FAKETIME)
class ClockSkewTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final byte[] CONTENT = Contents.of(1, 2_000_000);

  @TempDir Path directory;
  private FakeClocks clocks = new FakeClocks(Path.of(""));

  @BeforeEach
  void prepareClocks() {
    clocks = new FakeClocks(directory.resolve("clocks"));
  }

  @Test
  void skewedStorageNodeIsReportedAndKeepsServing() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(
                new ClusterSpec(1, 3, 1, "256m").withProcesses(),
                directory.resolve("cluster"),
                server -> withFakeClock(server, ""));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.writeToAll(alice.files(), "/demo/before", CONTENT);
      // End with the clock ahead: if it were behind, the certificate check would fail the restart
      // first.
      for (int hours : List.of(-3, 3)) {
        clock("s1").set(Duration.ofHours(hours));
        awaitProblem(
            admin,
            Subject.storageNode("s1"),
            "(2 h 59|3 h 0) min " + (hours > 0 ? "ahead" : "behind"));
        cluster.pause("s2");
        cluster.pause("s3");
        assertArrayEquals(CONTENT, Contents.read(alice.files(), "/demo/before"));
        cluster.resume("s2");
        cluster.resume("s3");
        cluster.awaitStorageNodesUp(3);
        Contents.write(alice.files(), "/demo/while" + hours, CONTENT);
      }
      assertStartRefused(cluster);
      clock("s1").set(Duration.ZERO);
      cluster.restart("s1");
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().problems().isEmpty());
      // Start with the leader, which uses its own clock to renew all certificates, including its
      // own.
      assertCertificateRenewed(cluster, "m1", "conf/tls/certificate.pem");
      assertCertificateRenewed(cluster, "s1", "conf/tls/certificate.pem");
    }
  }

  @Test
  void skewedLeaderStepsDownWithoutDataLoss() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(
                new ClusterSpec(3, 0, 1, "256m").withProcesses(),
                directory.resolve("cluster"),
                server -> withFakeClock(server, "m"));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/before", 0755);
      for (int hours : List.of(2, -2)) {
        String skewed = cluster.awaitLeader(0);
        clock(skewed).set(Duration.ofHours(hours));
        awaitOtherLeaders(cluster, skewed);
        awaitProblem(
            admin,
            Subject.metadataServer(skewed),
            "(1 h 59|2 h 0) min " + (hours > 0 ? "ahead" : "behind"));
        alice.files().createDirectory("/demo/while" + hours, 0755);
        assertTrue(alice.files().stat("/demo/before").isDirectory());
        clock(skewed).set(Duration.ZERO);
        await().atMost(TIMEOUT).until(() -> countClockProblems(admin) == 0);
      }
      assertTrue(alice.files().stat("/demo/while2").isDirectory());
      assertTrue(alice.files().stat("/demo/while-2").isDirectory());
    }
  }

  private static void awaitOtherLeaders(LocalCluster cluster, String previous) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            !cluster.awaitLeader(0).equals(previous) && !cluster.awaitLeader(1).equals(previous));
  }

  private static long countClockProblems(Skerry admin) throws Exception {
    return HealthQueries.problems(admin.cluster(), ProblemCode.CLOCK_SKEW).size();
  }

  /// Installs a fake clock if the server's name starts with `prefix`. Call before the server
  /// starts.
  private void withFakeClock(ClusterNode server, String prefix) {
    if (server.name().startsWith(prefix)) {
      clocks.install(server);
    }
  }

  private FakeClock clock(String name) {
    return clocks.of(name);
  }

  /// Verifies that a certificate is renewed late in its one-year lifetime (ADR 0006).
  private void assertCertificateRenewed(LocalCluster cluster, String name, String file)
      throws Exception {
    Path certificate = cluster.server(name).directory().resolve(file);
    String first = Files.readString(certificate);
    clock(name).set(Duration.ofDays(300));
    await().atMost(TIMEOUT).until(() -> !Files.readString(certificate).equals(first));
    assertEquals(
        Pem.certificates(first).getFirst().getPublicKey(),
        Pem.certificates(Files.readString(certificate)).getFirst().getPublicKey());
  }

  private static void assertStartRefused(LocalCluster cluster) {
    cluster.stop("s1");
    ClusterNode.ExitResult exit = cluster.server("s1").startExpectingFailure();
    assertEquals(1, exit.exitCode());
    assertEquals(1, exit.stderr().size(), exit.toString());
    assertTrue(exit.stderr().getFirst().contains("clock reads"), exit.toString());
    assertTrue(exit.stderr().getFirst().contains("the metadata leader's"), exit.toString());
  }

  /// Waits for a clock skew report. `amount` is a regex, because latency can reduce the measured
  /// skew.
  private static void awaitProblem(Skerry admin, Subject subject, String amount) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() ->
            HealthQueries.problems(admin.cluster(), ProblemCode.CLOCK_SKEW).stream()
                .filter(problem -> problem.subject().equals(subject))
                .map(HealthProblem::description)
                .anyMatch(description -> description.matches(".*clock skew: " + amount + ".*")));
  }
}
