package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.console.TestConsole;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// The `show` commands display what the administration commands create, as text and as JSON.
@ExtendWith(SharedCluster.class)
class ShowCommandsTest {
  private final CliRun cli;

  ShowCommandsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    cli = CliRun.of(cluster, home, List.of("admin", "alice", "bob"));
  }

  private String text(String line) {
    return cli.succeed(line.split(" ", -1));
  }

  private JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(text(line + " --json"));
  }

  @Test
  void groupShowsPrimaryAndSupplementaryMembers() throws IOException {
    JsonNode group = json("group create shown");
    assertEquals(group, json("group show shown").get("group"));
    assertTrue(text("group show shown").endsWith("none"));

    JsonNode user = json("user create shown-one --groups shown");
    text("user create shown-two --groups shown,shown-one");

    assertEquals(user, json("user show shown-one"));
    assertTrue(text("user show shown-one").contains("other groups:     shown\n"));
    assertTrue(text("group show shown").endsWith("shown-one, shown-two"));
    assertEquals(
        "[\"shown-one\",\"shown-two\"]", json("group show shown-one").get("members").toString());
  }

  @Test
  void tokenIsVisibleToOwnerAndAdministrators() throws IOException {
    String id = json("--as bob token create access --note shown").at("/status/id").asString();

    assertEquals("shown", json("--as bob token show " + id).get("note").asString());
    assertTrue(text("token show " + id + " --user bob").endsWith("shown"));
    String error = runExpectingError("token show " + id);
    assertFalse(error.contains(id), error);
  }

  @Test
  void namespaceSettingsRoundTripAndChangeAtomically(LocalCluster cluster) throws IOException {
    text("namespace create tuned --snapshots-daily=0");
    String defaults = settings("tuned");
    String changed =
        "replicas=3 auto-replicas=disabled min-replicas=1 min-sites=1 sites=anywhere"
            + " async-sites=none cache-sites=none erasure-coding=rs-6-3 erasure-coding-after=90m"
            + " store=none keep-local=forever compression=none inline-threshold=1025 trash=7d"
            + " quota-bytes=1536M quota-inodes=99 max-ops=500 max-bandwidth=20M snapshots-hourly=0"
            + " snapshots-daily=0 snapshots-weekly=0 versions=5 versions-max-age=30d"
            + " history-bytes=2G history-rows=5000 links=forbidden leader-site=none voters=default";
    assertEquals("/tuned: " + changed, text("namespace set tuned " + changed));
    assertEquals(changed, settings("tuned"));

    List<String> invalid = List.of("namespace", "set", "tuned", "trash=1d", "inline-threshold=1M");
    assertTrue(cli.run(invalid).err().contains("inline-threshold must be"));
    assertEquals(changed, settings("tuned"));

    assertEquals(json("namespace set tuned " + defaults), json("namespace show tuned"));
    assertEquals(defaults, settings("tuned"));

    try (TestConsole console = new TestConsole(cluster, "admin")) {
      Map<String, String> fields = new LinkedHashMap<>();
      Stream.of(changed.split(" ", -1))
          .map(it -> it.split("=", 2))
          .forEach(it -> fields.put(it[0], it[1]));
      List<String> table = NamespaceSetting.all().stream().map(NamespaceSetting::name).toList();
      assertEquals(table, List.copyOf(fields.keySet()), "give every setting a value above");
      assertEquals(table, console.get("/api/namespaces/settings").ok().findValuesAsString("name"));
      console.post("/api/namespaces/update", Map.of("name", "tuned", "settings", fields)).ok();
      assertEquals(changed, settings("tuned"));
      assertTrue(
          console
              .get("/api/namespaces")
              .ok()
              .findValues("settings")
              .contains(new ObjectMapper().valueToTree(fields)));
    }

    text("namespace create preset --" + changed.replace(" ", " --"));
    assertEquals(changed, settings("preset"));
  }

  /// Returns the settings that `namespace show` prints, as arguments of `namespace set`.
  private String settings(String namespace) throws IOException {
    String shown = text("namespace show " + namespace).split("settings:", 2)[1];
    return shown.strip().replace(": ", "=").replaceAll("\\s+", " ");
  }

  @Test
  void newNamespaceIsPrivateAndKeepsHistory() throws IOException {
    String created = text("namespace create personal --owner alice");
    assertTrue(created.contains("skerry share add /personal/"), created);
    assertTrue(created.contains("skerry namespace grant personal "), created);
    Files.writeString(cli.home().resolve("draft"), "content");
    text("--as alice put draft /personal/draft");
    List<String> read = List.of("--as", "bob", "cat", "/personal/draft");
    assertEquals(1, cli.run(read).exitCode());
    text("--as alice namespace grant personal user:bob reader");
    assertEquals("content", cli.run(read).out().strip());

    text("--as alice rm /personal/draft");
    assertTrue(text("--as alice version list /personal").contains("draft"));
    text("--as alice trash restore /personal/draft");
    assertTrue(settings("personal").matches(".*trash=30d.*versions=100 versions-max-age=30d.*"));
  }

  @Test
  void showsNamespaceAndKey() throws IOException {
    assertEquals(json("namespace create shown --snapshots-daily=0"), json("namespace show shown"));
    Files.writeString(cli.home().resolve("file"), "content");
    text("put file /shown/file");
    assertEquals("/shown: key version 1, active", text("key show shown"));

    assertEquals(2, json("key rotate /shown").get("version").asInt());
    assertEquals(2, json("key show /shown").get("version").asInt());
  }

  @Test
  void showsServersOfEachRole() throws IOException {
    assertEquals("metadata", json("node show m1").get("role").asString());
    assertTrue(text("node show s1").contains("storage"));
  }

  @Test
  void disksAreHiddenFromUsers() throws IOException {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> text("node show s1").matches("(?s).*/s1/data .* online"));
    assertTrue(json("node show s1").at("/telemetry/disks/0/capacityBytes").asLong() > 0);
    assertTrue(json("--as bob node show s1").get("telemetry").isNull());
  }

  @ParameterizedTest
  @CsvSource({
    "user show nobody-at-all, see: skerry user list",
    "group show nobody-at-all, see: skerry group list",
    "node show s99, see: skerry node list",
    "key show nowhere, no such namespace",
    "--as bob key show demo, user/bob is not an administrator",
    "--as bob fsck, user/bob is not an administrator"
  })
  void missingOrForbiddenObjectPrintsOneErrorLine(String line, String expected) {
    String error = runExpectingError(line);

    assertTrue(error.contains(expected), error);
  }

  private String runExpectingError(String line) {
    CliRun.Result result = cli.run(List.of(line.split(" ", -1)));
    assertEquals(1, result.exitCode(), result::toString);
    assertEquals(1, result.errorLines().size(), result::toString);
    return result.err();
  }

  @Test
  void consoleWritesTheSameJson(LocalCluster cluster) throws IOException {
    text("namespace create same --snapshots-daily=0");
    Files.writeString(cli.home().resolve("same"), "content");
    text("put same /same/file");
    text("put same /same/gone");
    text("rm /same/gone");
    text("snapshot create same s");
    try (TestConsole console = new TestConsole(cluster, "admin")) {
      assertEquals(
          ((ObjectNode) json("stat /same/file").get(0)).without("dataLocation"),
          console.get("/api/files/stat", "path", "/same/file").ok());
      assertEquals(
          json("snapshot list same"), console.get("/api/snapshots", "namespace", "same").ok());
      assertEquals(
          json("version list /same/file"),
          console.get("/api/versions", "path", "/same/file").ok().get("versions"));
      assertEquals(
          json("trash list /same"), console.get("/api/trash", "path", "/same").ok().get("trashed"));
      JsonNode alice = json("user show alice");
      assertTrue(
          console.get("/api/accounts").ok().get("users").valueStream().anyMatch(alice::equals));
      // The values of these change from one request to the next.
      assertEquals(
          keys(json("node show s1")), keys(console.get("/api/overview").ok().at("/nodes/0")));
      assertEquals(
          keys(json("namespace show same")), keys(console.get("/api/namespaces").ok().get(0)));
    }
  }

  private static List<String> keys(JsonNode object) {
    return object.propertyStream().map(Map.Entry::getKey).toList();
  }
}
