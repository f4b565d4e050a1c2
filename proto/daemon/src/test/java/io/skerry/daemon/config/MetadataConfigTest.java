package io.skerry.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Pins the keys, defaults and validation errors of `conf/metadata.yaml`.
final class MetadataConfigTest {
  private static final String REQUIRED =
      """
      cluster: c1
      incarnation: 99
      node: m1
      listen: "127.0.0.1:1001"
      advertise: "127.0.0.1:1001"
      joinListen: "127.0.0.1:1002"
      joinAdvertise: "127.0.0.1:1002"
      statusListen: "127.0.0.1:1003"
      dataDir: data
      initialPeers:
        - {node: m1, address: "127.0.0.1:1001", joinAddress: "127.0.0.1:1002"}
      tls: {certificate: conf/tls/c.pem, key: conf/tls/k.pem, ca: conf/tls/a.pem}
      masterKey: /keys/master.key
      """;

  private static MetadataConfig read(String yaml) {
    return ConfigBinder.parse(MetadataConfig.class, "test.yaml", yaml, Path.of("/home/m1"));
  }

  @Test
  void optionalKeysHaveDefaults() {
    MetadataConfig config = read(REQUIRED);

    assertEquals("a", config.site());
    assertEquals("r1", config.rack());
    assertEquals(1, config.dataGroups());
    assertEquals(Duration.ofMillis(1200), config.electionTimeout());
    assertEquals(2L << 30, config.minFreeSpace().bytes());
    assertEquals(
        Map.ofEntries(
            Map.entry("sessionLease", "20s"),
            Map.entry("sessionGrace", "1h"),
            Map.entry("nodeLease", "10s"),
            Map.entry("nodeOutTimeout", "10m"),
            Map.entry("electionTimeout", "1200ms"),
            Map.entry("placement.settleDelay", "1500ms"),
            Map.entry("capabilityTtl", "5m"),
            Map.entry("openFileLease", "1m"),
            Map.entry("changeFeed.retention", "30d"),
            Map.entry("changeFeed.maxEvents", "10000000"),
            Map.entry("placement.groupsPerNode", "16"),
            Map.entry("rebalance.threshold", "5"),
            Map.entry("rebalance.maxConcurrentMoves", "256"),
            Map.entry("audit", "admin")),
        config.clusterWideSettings());
    assertTrue(config.bootstrap().isEmpty());
  }

  @Test
  void relativePathsResolveAgainstNodeDirectory() {
    MetadataConfig config = read(REQUIRED);

    assertEquals(Path.of("/home/m1/data"), config.dataDir());
    assertEquals(Path.of("/home/m1/conf/tls/k.pem"), config.tls().key());
    assertEquals(Path.of("/keys/master.key"), config.masterKey());
  }

  @Test
  void templateContainsEveryKeyAndRoundTrips() {
    MetadataConfig config =
        read(
            REQUIRED
                + "bootstrap: /a \"b\"\\c\nsite: 010\nrack: 'null'\naudit: all\n"
                + "limits.connections: 100\nlimits.memory: 64MiB\nenrollmentSecrets: /s\n");

    String text = ConfigTemplate.render(config);

    assertEquals(config, read(text));
    List<String> keys =
        Pattern.compile("(?m)^#?([a-zA-Z.]+):")
            .matcher(text)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertEquals(
        ConfigKey.allOf(MetadataConfig.class).stream().map(ConfigKey::name).toList(), keys);
  }

  @Test
  void validationErrorsAreOneLineAndIdentifyKey() {
    assertRejected("unknown key \"lisen\"", REQUIRED + "lisen: 1\n");
    assertRejected("missing key \"cluster\"", REQUIRED.replace("cluster: c1\n", ""));
    assertRejected("dataGroups", REQUIRED + "dataGroups: 0\n");
    assertRejected("audit: must be one of admin, writes, all", REQUIRED + "audit: 3\n");
    assertRejected("learner: must be one of true, false", REQUIRED + "learner: maybe\n");
    assertRejected("dataGroups: must be a whole number", REQUIRED + "dataGroups: many\n");
    assertRejected(
        "listen: \"1001\" is not host:port",
        REQUIRED.replace("listen: \"127.0.0.1:1001\"\nadvertise", "listen: \"1001\"\nadvertise"));
    assertRejected(
        "initialPeers: must include this server", REQUIRED.replace("node: m1,", "node: m2,"));
    assertRejected("invalid YAML", "initialPeers: [\n");
    assertRejected(
        "test.yaml:14: nodeLease: not a duration: \"30\" (use", REQUIRED + "nodeLease: 30");
    assertRejected("nodeLease: must be between 2s and 10m, not 1s", REQUIRED + "nodeLease: 1s");
    assertRejected("nodeOutTimeout: must not be less", REQUIRED + "nodeOutTimeout: 5s");
    assertRejected("minFreeSpace: not a size", REQUIRED + "minFreeSpace: 8EiB");
    assertRejected("duplicate key \"tls.ca\"", REQUIRED + "tls.ca: other.pem");
    assertRejected("site: must be a single", REQUIRED + "site: [a]");
    assertRejected("rebalance.KEY", REQUIRED + "rebalance: 3");
    assertRejected("rack: YAML aliases", REQUIRED + "site: &x a\nrack: *x");
    assertRejected("only one YAML document", REQUIRED + "---\naudit: all");
    assertRejected("missing key \"initialPeers[0].node\"", REQUIRED.replace("node: m1,", ""));
    assertRejected("duplicate key \"cluster\"", REQUIRED + "cluster: c2\n");
    assertRejected("cluster \"C 1\"", REQUIRED.replace("cluster: c1", "cluster: C 1"));
  }

  private static void assertRejected(String expected, String yaml) {
    String message =
        String.valueOf(assertThrows(ConfigException.class, () -> read(yaml)).getMessage());
    assertTrue(message.contains(expected), message);
    assertTrue(message.lines().count() == 1, message);
  }
}
