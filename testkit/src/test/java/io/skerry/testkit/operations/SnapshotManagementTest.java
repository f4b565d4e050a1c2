package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Manages snapshots through the command line.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SnapshotManagementTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final CliRun cli;

  SnapshotManagementTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    cli = CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
  }

  private String text(String line) {
    return cli.succeed(line.split(" ", -1));
  }

  private JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(text(line + " --json"));
  }

  private void assertFails(String line, String message) {
    CliRun.Result result = cli.run(List.of(line.split(" ", -1)));
    assertTrue(result.exitCode() != 0 && result.err().contains(message), line + ": " + result);
  }

  @Test
  void ownerManagesSnapshotsAndReadersListThem() throws IOException {
    text("--as admin namespace create managed --owner alice --mode 755 --snapshots-daily=0");
    text("namespace grant managed everybody writer");
    assertEquals("/managed/.snapshots/a", json("snapshot create managed a").get("path").asString());
    assertFails("snapshot create /managed a", "/managed: Snapshot \"a\" already exists");
    assertFails("snapshot create managed a/b", "Invalid snapshot name");
    assertFails("snapshot create /managed/dir b", "not a namespace");
    assertFails("snapshot list unmanaged", "unknown namespace");
    assertFails("--as bob snapshot delete managed a", "owner role");
    text("snapshot rename /managed/ a b");
    assertFails("snapshot delete managed a", "No such snapshot: \"a\"");
    assertEquals(List.of("b"), json("--as bob snapshot list managed").findValuesAsString("name"));
    text("chmod 700 /managed");
    assertFails("--as bob snapshot list managed", "Permission denied");
    text("snapshot delete managed b");
    assertEquals("[]", text("snapshot list managed --json"));
  }

  @Test
  void lockPreventsDeletionAndKeyErasure() throws IOException {
    text("--as admin namespace create held --owner alice --snapshots-daily=0");
    text("snapshot create held a");
    assertFails("snapshot lock held a --until 1d", "not an administrator");
    assertFails("--as admin snapshot lock held a --until 2099-02-30", "invalid time");
    text("--as admin snapshot lock held a --until 1d");
    text("--as admin snapshot lock held a --until 2099-01-01");
    assertEquals(
        "2099-01-01T00:00:00Z", json("snapshot list held").at("/0/lockedUntil").asString());
    assertFails("snapshot delete held a", "locked until 2099");
    assertFails("--as admin key erase held --confirm held", "locked until 2099");
  }

  @Test
  void leaderTakesScheduledSnapshotsAndTheirSpaceIsReclaimed() throws IOException {
    text("--as admin namespace create weekly --owner alice --snapshots-daily=0");
    text("--as admin namespace set weekly versions=disabled trash=disabled");
    Files.write(cli.home().resolve("file"), Contents.of(1, 200 << 10));
    text("put file /weekly/file");
    text("--as admin namespace set weekly snapshots-weekly=2 history-bytes=100K");
    await().atMost(TIMEOUT).until(() -> text("snapshot list weekly").contains("auto-weekly-"));

    text("rm /weekly/file");
    await().atMost(TIMEOUT).until(() -> text("snapshot list weekly").endsWith("size: 200K"));
    assertEquals(200 << 10, json("df /weekly").at("/0/space/historyBytes").asLong());
    await()
        .atMost(TIMEOUT)
        .until(() -> json("namespace show weekly").get("historyBytes").asLong() == 200 << 10);
    assertFails("snapshot create weekly more", "history-bytes");

    assertFails("--as admin namespace set weekly snapshots-weekly=0", "--force");
    text("--as admin namespace set weekly snapshots-weekly=0 --force");
    await().atMost(TIMEOUT).until(() -> text("snapshot list weekly").endsWith("size: 0"));
  }
}
