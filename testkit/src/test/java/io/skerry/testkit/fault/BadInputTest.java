package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The CLI reports each error in one line and with the documented exit code: 1 for a rejected or
/// failed operation, 2 for a usage error.
@ExclusiveCluster
class BadInputTest {
  /// A command with its expected exit code and error substring.
  private record Case(int exitCode, String expectedError, List<String> command) {
    static Case of(int exitCode, String expectedError, String... command) {
      return new Case(exitCode, expectedError, List.of(command));
    }
  }

  private static final String LONG_NAME = "n".repeat(256);
  private static final String LONG_PATH = "/demo" + "/0123456789".repeat(400);

  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static CliRun cli;

  @BeforeAll
  static void start(LocalCluster given) throws IOException {
    cluster = given;
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("alice", "bob"));
    Files.writeString(cli.home().resolve("local"), "");
    for (List<String> command :
        List.of(List.of("mkdir", "/demo/d"), List.of("touch", "/demo/d/f"))) {
      CliRun.Result result = cli.run(command);
      assertEquals(0, result.exitCode(), result.toString());
    }
  }

  private static List<Case> cases() {
    return List.of(
        Case.of(2, "Unknown option: '--bogus'", "ls", "--bogus", "/demo"),
        Case.of(2, "unknown command: nonsense", "nonsense"),
        Case.of(2, "Missing required parameter", "mkdir"),
        Case.of(2, "unknown scheme \"http\"", "ls", "http://host/demo"),
        Case.of(2, "missing cluster name", "ls", "skerry:///demo"),
        Case.of(2, "not a cluster path", "ls", "demo"),
        Case.of(1, "Not a directory", "ls", "/demo/d/f/.."),
        Case.of(2, "--timeout must be at least 1", "--timeout", "0", "ls", "/demo"),
        Case.of(1, "/demo/missing: No such file or directory", "cat", "/demo/missing"),
        Case.of(1, "No such file or directory", "ls", "/nowhere"),
        Case.of(1, "No such file or directory", "put", "missing", "/demo/x"),
        Case.of(1, "No such file or directory", "get", "/demo/missing", "x"),
        Case.of(1, "Permission denied", "--as", "bob", "mkdir", "/demo/d/b"),
        Case.of(1, "no identity \"carol\"", "--as", "carol", "ls", "/demo"),
        Case.of(1, "File exists", "mkdir", "/demo/d"),
        Case.of(1, "File exists (use -f to replace it)", "put", "local", "/demo/d/f"),
        Case.of(1, "Not a directory", "ls", "/demo/d/f/g"),
        Case.of(1, "File name too long", "mkdir", "/demo/" + LONG_NAME),
        Case.of(1, "path longer than 4096 bytes", "mkdir", LONG_PATH),
        Case.of(2, "Missing required parameter", "node", "drain"),
        Case.of(1, "is not an administrator", "--as", "alice", "node", "drain", "s1"),
        Case.of(1, "is not an administrator", "--as", "alice", "node", "resume", "s1"),
        Case.of(1, "is not an administrator", "--as", "alice", "node", "remove", "s1", "--lost"),
        Case.of(1, "unknown cluster \"nowhere\"", "-C", "nowhere", "ls", "/demo"));
  }

  @Test
  void errorsPrintOneLineWithCorrectExitCode() {
    List<String> failures = new ArrayList<>();
    for (Case testCase : cases()) {
      CliRun.Result result = cli.run(testCase.command());
      if (result.exitCode() != testCase.exitCode()
          || result.errorLines().size() != 1
          || !result.err().contains(testCase.expectedError())) {
        failures.add(
            testCase.expectedError() + " expected from " + testCase.command() + ": " + result);
      }
    }
    assertEquals(List.of(), failures);
  }

  @Test
  void putReportsNonUtf8NameAndUploadsTheRest() throws Exception {
    Path tree = cli.home().resolve("tree");
    Files.createDirectories(tree.resolve("good"));
    int touchStatus =
        new ProcessBuilder("sh", "-c", "touch \"$0/$(printf 'bad\\377')\"", tree.toString())
            .start()
            .waitFor();
    assertEquals(0, touchStatus);

    CliRun.Result result = cli.run(List.of("put", "-r", "tree", "/demo/tree"));
    assertEquals(1, result.exitCode(), result.toString());
    assertTrue(result.err().contains("file name is not valid UTF-8"), result.err());
    assertEquals(0, cli.run(List.of("stat", "/demo/tree/good")).exitCode());
  }

  @Test
  void missingClusterSuggestsDevStart() {
    CliRun unconfigured = new CliRun(directory.resolve("nobody"));
    CliRun.Result result = unconfigured.run(List.of("ls", "/demo"));
    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("skerry dev start"), result.err());
    assertEquals(1, result.errorLines().size(), result.err());
  }

  @Test
  void commandsTimeOutWithOneLineWithoutQuorum() {
    cluster.pause("m1");
    cluster.pause("m2");
    try {
      awaitLeaseExpiry();
      for (List<String> command : List.of(List.of("ls", "/demo"), List.of("mkdir", "/demo/m"))) {
        List<String> timed = new ArrayList<>(List.of("--timeout", "3"));
        timed.addAll(command);
        CliRun.Result result = cli.run(timed);
        assertEquals(1, result.exitCode(), result.toString());
        assertEquals(1, result.errorLines().size(), result.err());
        assertTrue(result.err().contains("within 3 s"), result.err());
        assertTrue(result.err().contains("run skerry health"), result.err());
      }
      cli.assertReportsFailure(
          List.of("health"),
          "no quorum: 1 of 3 voters",
          "unreachable (no response)",
          "last had a leader",
          "--from DATA_DIR");
    } finally {
      cluster.resume("m1");
      cluster.resume("m2");
    }
    cluster.awaitLeader(1);
    assertEquals(0, cli.run(List.of("ls", "/demo")).exitCode());
  }

  /// Waits for the leader lease to expire. Until then, a leader without followers may safely serve
  /// reads, because no other leader can be elected.
  private static void awaitLeaseExpiry() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cli.run(List.of("--timeout", "3", "ls", "/demo")).exitCode() != 0);
  }
}
