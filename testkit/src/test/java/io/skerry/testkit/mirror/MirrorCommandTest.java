package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The mirror commands, on a link `ID-a` between the namespaces `ID-a` and `ID-b` of one cluster.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class MirrorCommandTest {
  private final CliRun cli;
  private final String id = "cli-" + UUID.randomUUID().toString().substring(0, 8);

  MirrorCommandTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    cli = CliRun.of(cluster, home, List.of("admin"));
    text("namespace create ID-a");
  }

  @AfterEach
  void deleteLink() {
    run("mirror delete ID-a --namespace ID-b --yes --force");
    run("mirror delete ID-a --namespace ID-a --yes --force");
  }

  private CliRun.Result run(String line) {
    return cli.run(List.of(("--as admin " + line).replace("ID", id).split(" ")));
  }

  private String text(String line) {
    CliRun.Result result = run(line);
    assertEquals(0, result.exitCode(), line + ": " + result);
    return result.out();
  }

  private JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(text(line + " --json"));
  }

  private void assertError(int exitCode, String line, String message) {
    CliRun.Result result = run(line);
    assertTrue(
        result.exitCode() == exitCode && result.err().contains(message), line + ": " + result);
  }

  private JsonNode pair(String options) throws IOException {
    Files.writeString(cli.home().resolve("token"), text("mirror token ID-b"));
    return json("mirror create ID-a --token-file token" + options);
  }

  private void write(String path, String content) throws IOException {
    Files.writeString(cli.home().resolve("content"), content);
    text("put -f content " + path);
  }

  private void assertMirrored(String content) throws IOException {
    write("/ID-a/file", content);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> run("cat /ID-b/file").out(), content::equals);
  }

  @Test
  void badInputGetsOneClearError() {
    assertError(2, "mirror create ID-a", "skerry mirror token");
    assertError(2, "mirror create ID-a --token x", "not a mirror token");
    assertError(2, "mirror create ID-a --token x --pull --two-way", "cannot be combined");
    assertError(2, "mirror create ID-a --token x --conflict merge", "two-way");
    assertError(2, "mirror create ID-a --token x --two-way --conflict newest", "newest");
    assertError(2, "mirror token /ID-a/directory", "whole namespace");
    assertError(2, "mirror resolve /ID-a/file --keep copy", "not a conflict copy");
    assertError(1, "mirror status ID-a", "no such link");
    assertError(1, "mirror run ID-a", "no link");
    assertError(1, "mirror run --once", "no links");
  }

  @Test
  void theServicePicksUpNewLinksAndPairings() throws Exception {
    Thread service = Thread.ofPlatform().start(() -> run("mirror run"));
    try {
      pair("");
      assertMirrored("first");
      text("mirror revoke ID-a");
      assertTrue(pair("").get("existed").asBoolean());
      assertMirrored("second");
    } finally {
      service.interrupt();
      service.join();
    }
    assertError(2, "mirror pause ID-a", "--namespace");
    text("mirror set ID-a --namespace ID-b --every 1h");
    text("mirror pause ID-a --namespace ID-b");
    assertError(1, "mirror run --once", "paused");
    text("mirror resume ID-a --namespace ID-a");
    text("mirror run --once");
    assertEquals(
        List.of("3600000", "3600000"),
        json("mirror status ID-a").findValuesAsString("intervalMillis"));
    assertError(1, "mirror failover ID-a --namespace ID-b", "--yes");
    assertError(1, "mirror delete ID-a --namespace ID-b", "--yes");
    text("mirror delete ID-a --namespace ID-b --yes");
    text("mirror delete ID-a --yes");
    assertError(1, "mirror status ID-a", "no such link");
  }

  @Test
  void conflictsAndMassDeletionsAreSettled() throws IOException {
    pair(" --two-way");
    for (String name : List.of("both", "copy", "original")) {
      write("/ID-a/" + name, "a");
      write("/ID-b/" + name, "b");
    }
    text("mirror run --once");
    for (JsonNode conflict : json("mirror conflicts /ID-a")) {
      text(
          "mirror resolve %s --keep %s"
              .formatted(
                  conflict.get("copy").asString(),
                  Path.of(conflict.get("path").asString()).getFileName()));
    }
    text("mirror run --once");
    assertEquals("", text("mirror conflicts /ID-b"));
    assertEquals("baab", text("cat /ID-b/*"));

    text("rm /ID-a/*");
    assertError(1, "mirror run --once", "mirror confirm");
    text("mirror confirm ID-a --namespace ID-a --restore");
    assertEquals("baab", text("cat /ID-a/*"));
    text("rm /ID-a/*");
    assertError(1, "mirror run --once", "mirror confirm");
    text("mirror confirm ID-a --namespace ID-b");
    assertEquals("", text("ls /ID-b"));
  }
}
