package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.HealthReport;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `explain` suggests an action for every problem that `health` reports, and `node list` shows
/// every server.
@Tag("e2e")
@FaultCluster
class ExplainTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String FILE = "/demo/explained";

  @TempDir Path directory;

  @Test
  void explainsEveryHealthProblem(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(500))
          .until(() -> admin.cluster().health().problems().isEmpty());
      for (String name : List.of("m1", "m2", "m3", "s1", "s2", "s3")) {
        assertTrue(node(admin, name).filter(n -> n.isUp()).isPresent(), name);
        assertTrue(cli.run(List.of("node", "list")).out().contains(name), name);
      }
      // Retry, because an election can happen between any two commands.
      List<String> all = List.of("m1", "node s1", "group 0", "group/1", "pg/1", "demo", "alice");
      await().atMost(TIMEOUT).untilAsserted(() -> assertNoActionNeeded(cli, all));

      await().atMost(TIMEOUT).until(() -> writtenToS1(admin));
      assertTrue(cli.succeed("explain", "file", FILE).contains("no action needed"));

      String follower =
          List.of("m1", "m2", "m3").stream()
              .filter(name -> !name.equals(cluster.awaitLeader(0)))
              .findFirst()
              .orElseThrow();
      cluster.kill(follower);
      cluster.kill("s1");
      String server = "metadata server " + follower;
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .until(() -> downSubjects(admin).containsAll(List.of(server, "storage node s1")));

      await().atMost(TIMEOUT).untilAsserted(() -> assertProblemsExplained(cli, admin));
      assertTrue(
          cli.run(List.of("explain", follower))
              .out()
              .contains("operator action: start the server"));
      String json = cli.succeed("explain", "--json", follower);
      assertTrue(json.startsWith("{\"subject\":\"" + follower + "\",\"diagnoses\":[{"), json);
      assertTrue(json.contains("\"problems\":[{\"code\":\"metadata-server-down\""), json);
      assertTrue(json.contains("{\"kind\":\"metadata-server\",\"id\":\"" + follower), json);
      for (String subject : List.of(FILE, "pg/" + placementGroupOfS1(admin))) {
        String output = cli.succeed("explain", subject);
        assertTrue(output.contains("storage node s1: down"), output);
      }
      await().atMost(TIMEOUT).untilAsserted(() -> assertFsckReportsUnavailableFiles(cli));
      assertFsckFiltersByPath(cli);
      CliRun.Result unknown = cli.run(List.of("explain", "nobody"));
      assertEquals(1, unknown.exitCode());
      assertEquals(1, unknown.errorLines().size(), unknown.err());
    }
  }

  private static boolean writtenToS1(Skerry admin) throws Exception {
    Contents.overwrite(admin.files(), FILE, Contents.of(1, 100_000));
    try (FileReader reader = admin.files().open(FILE)) {
      return reader.locations(0, 1).getFirst().nodes().stream()
          .anyMatch(it -> it.name().equals("s1"));
    }
  }

  private static int placementGroupOfS1(Skerry admin) throws Exception {
    int s1 = node(admin, "s1").orElseThrow().id();
    return admin.cluster().describe().placementGroups().stream()
        .filter(group -> group.nodes().contains(s1))
        .findFirst()
        .orElseThrow()
        .id();
  }

  /// Requires s1 to be down.
  private static void assertFsckReportsUnavailableFiles(CliRun cli) {
    CliRun.Result current = fsck(cli, "--data");
    assertTrue(current.out().contains(" rows checked"), current.err());
    assertFalse(current.out().contains(FILE), current.out());

    CliRun.Result simulated = fsck(cli, "--without", "site/b,s3,s4");
    assertEquals(1, simulated.exitCode(), simulated.err());
    assertTrue(simulated.out().contains(FILE + ": 100000 bytes are unavailable"), simulated.out());
    assertTrue(fsck(cli, "--without", "m1").err().contains("m1 is neither a storage node"));
    CliRun.Result denied = cli.run(List.of("--as", "alice", "fsck", "--data"));
    assertEquals("", denied.out());
    assertEquals(1, denied.errorLines().size(), denied.err());
  }

  private static void assertFsckFiltersByPath(CliRun cli) {
    assertTrue(fsck(cli, "--without", "site/b,s3,s4", FILE).out().startsWith(FILE + ": 100000"));
    String sibling = FILE.substring(0, FILE.length() - 1);
    cli.succeed("--as", "admin", "mkdir", sibling);
    assertEquals(0, fsck(cli, "--without", "site/b,s3,s4", sibling).exitCode());
    cli.succeed("--as", "admin", "ln", "-s", FILE, sibling + "/link");
    assertTrue(
        fsck(cli, "--without", "site/b,s3,s4", sibling + "/link")
            .out()
            .startsWith(FILE + ": 100000"));
    assertTrue(fsck(cli, sibling + "/missing").err().contains("No such file"));
  }

  private static CliRun.Result fsck(CliRun cli, String... options) {
    List<String> command = new ArrayList<>(List.of("--as", "admin", "fsck"));
    command.addAll(List.of(options));
    return cli.run(command);
  }

  private static void assertNoActionNeeded(CliRun cli, List<String> subjects) {
    for (String subject : subjects) {
      List<String> command = new ArrayList<>(List.of("explain"));
      command.addAll(List.of(subject.split(" ", -1)));
      CliRun.Result result = cli.run(command);
      assertEquals(0, result.exitCode(), subject + ": " + result.err());
      assertTrue(result.out().contains("no action needed"), result.out());
    }
  }

  private static List<String> downSubjects(Skerry admin) throws Exception {
    return admin.cluster().health().problems().stream()
        .filter(it ->
            it.code() == ProblemCode.METADATA_SERVER_DOWN
                || it.code() == ProblemCode.STORAGE_NODE_DOWN)
        .map(it -> it.subject().toString())
        .toList();
  }

  private static Optional<ClusterDescription.Node> node(Skerry admin, String name)
      throws Exception {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst();
  }

  private static void assertProblemsExplained(CliRun cli, Skerry admin) throws Exception {
    HealthReport report = admin.cluster().health();
    assertEquals(HealthStatus.DEGRADED, report.status());
    for (HealthProblem problem : report.problems()) {
      CliRun.Result result = cli.run(List.of("explain", problem.subject().toString()));
      assertEquals(0, result.exitCode(), result.err());
      assertFalse(problem.operatorAction().isEmpty(), problem.toString());
      assertTrue(
          result.out().contains("operator action: " + problem.operatorAction()), result.out());
    }
  }
}
