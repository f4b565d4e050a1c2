package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Executes the guide "Busy users and stuck clients" with default settings. Alice causes the load,
/// and Bob holds a lock that she needs.
@Tag("e2e")
final class FairnessGuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final LockSpec ALL = LockSpec.wholeFile(/* exclusive= */ true);
  private static final byte[] DATA = Contents.of(1, 2 << 20);

  private final Deque<String> commands = new ArrayDeque<>();

  @TempDir Path home;

  @Test
  void administratorFindsLimitsAndEvicts() throws Exception {
    BLOCK
        .matcher(Files.readString(Path.of("../docs/operations/fairness.md")))
        .results()
        .forEach(block -> block.group(1).lines().forEach(commands::add));
    try (LocalCluster cluster = LocalCluster.start(ClusterSpec.standard(), home.resolve("c"));
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      CliRun cli = CliRun.of(cluster, home, List.of("admin", "alice"));
      cli.succeed("namespace", "create", "renders", "--owner", "alice");
      findBusiestUser(cli, alice, bob);

      next(cli, "");
      assertTrue(next(cli, "").contains("max-bandwidth: 200M"));
      Contents.overwrite(alice.files(), "/renders/frame", DATA);

      Contents.write(alice.files(), "/demo/ledger", new byte[1]);
      alice.files().setMode("/demo/ledger", 0666);
      FileEditor held = bob.files().edit("/demo/ledger", CreateOptions.defaults().updating());
      assertTrue(held.tryLock(ALL).isPresent());
      FileEditor wanted = alice.files().edit("/demo/ledger", CreateOptions.defaults().updating());
      assertFalse(wanted.tryLock(ALL).isPresent());
      String row =
          next(cli, "")
              .lines()
              .filter(it -> it.matches(".* bob .* connected +1 .*"))
              .findAny()
              .get();
      next(cli, row.substring(0, row.indexOf(' ')));
      assertTrue(wanted.tryLock(ALL).isPresent());
      assertEquals(List.of(), List.copyOf(commands));
    }
  }

  private void findBusiestUser(CliRun cli, Skerry alice, Skerry bob) throws IOException {
    Contents.write(alice.files(), "/renders/frame", DATA);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          Contents.overwrite(alice.files(), "/renders/frame", DATA);
          Contents.read(alice.files(), "/renders/frame");
          bob.files().stat("/demo");
          JsonNode top = new ObjectMapper().readTree(cli.succeed("top", "--json"));
          assertEquals(List.of("alice", "bob"), top.get("users").findValuesAsString("name"));
          assertEquals("alice", top.at("/clients/0/client/user").asString());
          assertEquals("renders", top.at("/namespaces/0/name").asString());
          for (String list : List.of("users", "clients", "namespaces")) {
            top.at("/" + list + "/0/rates").forEach(it -> assertTrue(it.asDouble() > 0));
          }
        });
    Contents.overwrite(alice.files(), "/renders/frame", DATA);
    assertTrue(next(cli, "").contains("renders"));
    assertEquals(1, cli.run(List.of("--as", "alice", "top")).exitCode());
  }

  /// Runs the guide's next command as the administrator.
  private String next(CliRun cli, String client) {
    String line = commands.remove().replaceFirst(" *#.*", "").replace("3f9c01d27be4", client);
    return cli.succeed(line.substring("skerry ".length()).split(" "));
  }
}
