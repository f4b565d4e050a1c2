package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Manages sync jobs through the command line, with the daemon on a thread.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ManagedJobsTest {
  private final CliRun cli;
  private final Path home;
  private final String root = "/jobs-" + UUID.randomUUID();
  private final List<Thread> threads = new ArrayList<>();

  ManagedJobsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    this.home = home;
    cli = CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
    text("--as admin namespace create " + root.substring(1) + " --owner alice --mode 777");
    text("namespace grant " + root.substring(1) + " everybody writer");
    Files.writeString(Files.createDirectory(home.resolve("a")).resolve("first"), "12345");
  }

  @AfterEach
  void removeJobs() throws Exception {
    stopThreads();
    json("sync list").findValuesAsString("name").forEach(name -> text("sync remove " + name));
  }

  private void stopThreads() throws InterruptedException {
    for (Thread thread : threads) {
      thread.interrupt();
      thread.join();
    }
  }

  private String[] arguments(String line) {
    return line.replace("/NS", root).split(" ", -1);
  }

  private String text(String line) {
    return cli.succeed(arguments(line));
  }

  private JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(text(line + " --json"));
  }

  private ByteArrayOutputStream start(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    threads.add(Thread.ofPlatform().start(() -> cli.run(List.of(arguments(line)), out)));
    return out;
  }

  private void assertError(int exitCode, String line, String message) {
    CliRun.Result result = cli.run(List.of(arguments(line)));
    assertTrue(
        result.exitCode() == exitCode && result.err().contains(message), line + ": " + result);
  }

  private void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).until(condition);
  }

  private void awaitState(String job, String state) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          JsonNode status = json("sync status " + job).get(0);
          assertEquals(state, status.get("state").asString(), status.toString());
        });
  }

  private String reportedState(String id) throws IOException {
    return json("sync status --all --as admin")
        .valueStream()
        .filter(job -> job.at("/status/id").asString().equals(id))
        .map(job -> job.at("/status/state").asString())
        .findFirst()
        .orElse("absent");
  }

  @Test
  void commandsWorkWithoutTheDaemon() throws IOException {
    assertError(0, "sync add a /NS/a --every 15m --direction up", "skerry sync start");
    Files.createSymbolicLink(home.resolve("link"), Path.of("a"));
    assertError(1, "sync add link /NS/b", "already synchronized by job a");
    assertError(1, "sync add link/inner /NS/a", "the folder of job a");
    assertError(1, "sync add .local /NS/b", "Skerry's own files");
    assertError(1, "sync add b /NS/a --name a", "already exists");
    assertError(2, "sync add b /NS/a --name ../b", "--name");
    assertError(1, "sync add b /NS/missing", "neither");
    assertError(1, "sync pause b", "no such job");
    assertError(2, "sync --dry-run remove a", "remove");
    assertFalse(Files.exists(home.resolve("b")));
    assertEquals(List.of("900000"), json("sync list").findValuesAsString("everyMillis"));
    assertEquals("stopped", json("sync status link").at("/0/state").asString());

    String id = json("sync pause ./a/").get("id").asString();
    assertEquals("paused", reportedState(id));
    assertError(1, "sync remove --as bob --id " + id, "no such job");
    text("sync remove --as admin --id " + id);
    assertEquals("absent", reportedState(id));
  }

  @Test
  void daemonFollowsChangesToTheJobs() throws Exception {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    start("sync daemon --metrics-port " + port);
    String id = json("sync add a /NS/a --as bob").get("id").asString();
    awaitState("a", "idle");
    assertTrue(text("ls -l /NS/a/first --as bob").contains("bob"));
    assertError(1, "sync daemon", "already running");
    eventually(() -> reportedState(id).equals("idle"));
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      String metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(metrics.contains("skerry_sync_uploaded_bytes_total{name=\"a\"} 5.0\n"), metrics);
    }

    text("sync pause a");
    Files.writeString(home.resolve("a/second"), "123");
    assertEquals(3, json("sync a /NS/a --as bob").get("bytesUploaded").asInt());
    ByteArrayOutputStream log = start("sync log -f");
    text("sync resume a");
    text("touch /NS/a/third --as bob");
    eventually(() -> log.toString(StandardCharsets.UTF_8).contains("third"));

    text("sync remove a");
    assertEquals("absent", reportedState(id));
    assertEquals("up to date", text("sync a /NS/a --as bob"));
    assertEquals("12345", Files.readString(home.resolve("a/first")));
  }

  @Test
  void missingDiskAffectsOnlyItsJobAndIsNotInitialized() throws Exception {
    text("sync add a /NS/a");
    text("sync add b /NS/a");
    Path corrupt = Files.writeString(home.resolve(".local/state/skerry/sync/jobs/corrupt"), "?");
    start("sync daemon");
    eventually(() -> Files.exists(home.resolve("b/first")));
    assertError(1, "sync list", "corrupt: missing setting");
    Files.delete(corrupt);
    awaitState("b", "idle");

    Files.move(home.resolve("b"), home.resolve("disk"));
    Files.createDirectory(home.resolve("b"));
    text("touch /NS/a/second");
    eventually(() -> text("sync status b").contains("has no sync state"));
    eventually(() -> Files.exists(home.resolve("a/second")));
    assertTrue(json("sync status b").at("/0/lastSuccess").isString());

    Files.delete(home.resolve("b")); // fails unless it is still empty
    Files.move(home.resolve("disk"), home.resolve("b"));
    awaitState("b", "idle");
    assertTrue(Files.exists(home.resolve("b/second")));
    assertEquals("12345", text("cat /NS/a/first"));
    stopThreads();
    assertEquals(List.of("stopped", "stopped"), json("sync status").findValuesAsString("state"));
  }
}
