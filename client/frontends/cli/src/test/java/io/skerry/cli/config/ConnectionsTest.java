package io.skerry.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.Identity;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.Profile;
import io.skerry.provision.PidFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cluster selection. Precedence: URI, option, environment, local cluster, configuration
/// file.
class ConnectionsTest {
  @TempDir Path home = Path.of("");

  private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

  @BeforeEach
  void writeFile() throws IOException {
    Path file = home.resolve(".config/skerry/config.yaml");
    Files.createDirectories(home.resolve(".config/skerry"));
    Files.writeString(
        file,
        """
        default: prod
        clusters:
          prod: {servers: ["m1:1", "m2:2"], site: b, identity: alice}
          test: {servers: ["t1:1"], identity: alice}
        identities:
          alice: {cluster: prod, certificate: p/c.pem, key: p/k.pem, ca: p/a.pem}
          alice@test: {cluster: test, certificate: t/c.pem, key: t/k.pem, ca: t/a.pem}
        """);
  }

  private CommandContext context(Map<String, String> environment) {
    Terminal terminal = new Terminal(messages, messages, false);
    return new CommandContext(
        new GlobalOptions(), terminal, environment, home, home, Optional.empty());
  }

  private Profile select(Map<String, String> environment, Optional<String> cluster) {
    return new Connections(context(environment)).select(cluster);
  }

  @Test
  void fallsBackToDefaultInConfigFile() {
    Profile profile = select(Map.of(), Optional.empty());

    assertEquals("prod", profile.name());
    assertEquals(List.of("m1:1", "m2:2"), profile.servers());
    assertEquals(Optional.of("b"), profile.site());
  }

  @Test
  void uriOverridesEnvironmentWhichOverridesConfigFile() {
    Map<String, String> environment = Map.of("SKERRY_CLUSTER", "test");

    assertEquals("test", select(environment, Optional.empty()).name());
    assertEquals("prod", select(environment, Optional.of("prod")).name());
  }

  @Test
  void identitiesAreScopedToCluster() {
    Path dir = home.resolve(".config/skerry");
    Identity prod = select(Map.of(), Optional.of("prod")).identityOrFail(Optional.empty());
    Identity test = select(Map.of(), Optional.of("test")).identityOrFail(Optional.of("alice"));

    assertEquals(dir.resolve("p/c.pem"), prod.certificate());
    assertEquals(dir.resolve("t/c.pem"), test.certificate());
  }

  @Test
  void unknownIdentityErrorListsKnownIdentities() {
    Profile profile = select(Map.of(), Optional.empty());

    ConfigurationException failure =
        assertThrows(
            ConfigurationException.class, () -> profile.identityOrFail(Optional.of("carol")));

    assertTrue(failure.message().contains("carol"), failure.message());
    assertTrue(failure.message().contains("alice"), failure.message());
  }

  @Test
  void clusterCanBeSelectedByAddresses() {
    assertEquals(List.of("h:1", "g:2"), select(Map.of(), Optional.of("h:1,g:2")).servers());
  }

  @Test
  void stoppedLocalClusterIsIgnored() throws IOException {
    Files.createDirectories(home.resolve(".skerry/nodes/m1"));
    Files.writeString(home.resolve(".skerry/cluster.yaml"), "cluster: skerry-1\n");
    Files.writeString(home.resolve(".skerry/nodes/m1/pid"), "999999999 1\n");
    trustLocalCluster();

    assertEquals("prod", select(Map.of(), Optional.empty()).name());
    Map<String, String> unjoined = Map.of("SKERRY_CONFIG", "none.yaml");
    String failure =
        assertThrows(ConfigurationException.class, () -> select(unjoined, Optional.empty()))
            .message();
    assertTrue(failure.contains("is not running"), failure);
  }

  @Test
  void explicitDirectoryNeverFallsBackToAnotherCluster() throws IOException {
    Map<String, String> environment = Map.of("SKERRY_DIR", home.toString());
    assertThrows(CommandException.class, () -> select(environment, Optional.empty()));
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Files.writeString(
          home.resolve("cluster.yaml"),
          "cluster: local\nservers: [\"127.0.0.1:" + server.getLocalPort() + "\"]\n");
      assertEquals("local", select(environment, Optional.empty()).name());
    }
    Files.writeString(home.resolve("cluster.yaml"), "cluster: local\nservers: [\"127.0.0.1:5\"]\n");
    CommandException stopped =
        assertThrows(CommandException.class, () -> select(environment, Optional.empty()));
    assertTrue(stopped.line().contains("not running"), stopped.line());
  }

  private void runLocalCluster() throws IOException {
    Path node = Files.createDirectories(home.resolve(".skerry/nodes/m1"));
    Files.writeString(
        home.resolve(".skerry/cluster.yaml"),
        "cluster: skerry-1\nservers: [\"127.0.0.1:5\"]\nidentity: alice\n");
    PidFile.in(node).write(ProcessHandle.current().pid());
    trustLocalCluster();
  }

  private void trustLocalCluster() throws IOException {
    new LocalClusterFile(home.resolve(".skerry")).trust(context(Map.of()).processEnvironment());
  }

  @Test
  void findsIdentityThatJoinedTheLocalClusterButNoneOfAnotherCluster() throws IOException {
    runLocalCluster();
    Map<String, String> environment = Map.of("SKERRY_AS", "alice");
    assertEquals(Map.of(), select(environment, Optional.empty()).identities());

    Path file = home.resolve(".config/skerry/config.yaml");
    Files.writeString(file, Files.readString(file).replace("test", "skerry-1"));

    Identity joined = select(environment, Optional.empty()).identityOrFail(Optional.of("alice"));
    assertEquals(file.resolveSibling("t/c.pem"), joined.certificate());
  }

  @Test
  void runningLocalClusterOverridesConfigFile() throws IOException {
    runLocalCluster();

    assertEquals("skerry-1", select(Map.of(), Optional.empty()).name());
  }

  @Test
  void downloadedLocalClusterMustBeSelectedExplicitly() throws IOException {
    runLocalCluster();
    Path dir = home.resolve(".skerry");
    new LocalClusterFile(dir).distrust(context(Map.of()).processEnvironment());

    assertEquals("prod", select(Map.of(), Optional.empty()).name());
    assertTrue(messages.toString(StandardCharsets.UTF_8).contains("ignoring a local cluster"));
    assertEquals("skerry-1", select(Map.of("SKERRY_DIR", dir.toString()), Optional.empty()).name());
  }

  @Test
  void rejoiningUpdatesServerList() throws IOException {
    ClientConfigFile file = ClientConfigFile.of(context(Map.of()).processEnvironment());
    Files.writeString(
        file.path(), file.renderWith("prod", List.of("n:1"), "bob", home.resolve("b")));

    assertEquals(List.of("n:1"), select(Map.of(), Optional.empty()).servers());
  }

  @Test
  void unknownKeyIsReported() throws IOException {
    Path file = home.resolve("other.yaml");
    Files.writeString(file, "clusterz: {}\n");

    ConfigurationException failure =
        assertThrows(
            ConfigurationException.class,
            () -> select(Map.of("SKERRY_CONFIG", file.toString()), Optional.empty()));

    assertTrue(failure.message().contains("clusterz"), failure.message());
  }

  @Test
  void joiningAnotherClusterPreservesExistingProfiles() throws IOException {
    CommandContext context = context(Map.of());
    String text =
        ClientConfigFile.of(context.processEnvironment())
            .renderWith("new", List.of("n:1"), "alice", home.resolve("identity"));
    Files.writeString(ClientConfigFile.of(context.processEnvironment()).path(), text);

    assertEquals("prod", select(Map.of(), Optional.empty()).name());
    Identity joined = select(Map.of(), Optional.of("new")).identityOrFail(Optional.empty());
    assertEquals(home.resolve("identity/key.pem"), joined.key());
  }

  @Test
  void addressSelectsSingleServerOfLocalCluster() throws IOException {
    Files.createDirectories(home.resolve(".skerry"));
    Files.writeString(
        home.resolve(".skerry/cluster.yaml"),
        "cluster: skerry-1\nservers: [\"127.0.0.1:5\", \"127.0.0.1:6\"]\nidentity: alice\n");
    trustLocalCluster();

    Profile profile = select(Map.of(), Optional.of("127.0.0.1:6"));

    assertEquals("skerry-1", profile.name());
    assertEquals(List.of("127.0.0.1:6"), profile.servers());
  }
}
