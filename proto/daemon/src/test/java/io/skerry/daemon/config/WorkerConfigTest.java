package io.skerry.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What `worker.yaml` may say.
final class WorkerConfigTest {
  private static final String GOOD =
      """
      cluster: skerry-1
      node: w1
      statusListen: "127.0.0.1:7003"
      metadataServers: ["127.0.0.1:7000"]
      tls: {certificate: conf/tls/certificate.pem, key: conf/tls/key.pem, ca: /ca.pem}
      """;

  private static String refusal(String yaml) {
    ConfigException e =
        assertThrows(
            ConfigException.class,
            () -> ConfigBinder.parse(WorkerConfig.class, "f", yaml, Path.of("/node")));
    return String.valueOf(e.getMessage());
  }

  @Test
  void aFileIsReadWithDefaults() {
    WorkerConfig config = ConfigBinder.parse(WorkerConfig.class, "f", GOOD, Path.of("/node"));
    assertEquals("a", config.site());
    assertEquals(7003, config.statusListen().port());
    assertEquals(List.of("127.0.0.1:7000"), config.metadataAddresses());
    assertEquals(Path.of("/node/conf/tls/key.pem"), config.tls().key());
    assertEquals(Path.of("/ca.pem"), config.tls().ca());
  }

  @Test
  void anUnknownKeyIsNamed() {
    int line = (int) (GOOD + "nodes: 1\n").lines().count();
    assertEquals(
        "f:"
            + line
            + ": unknown key \"nodes\"; valid keys: cluster, node, site, statusListen,"
            + " metadataServers, tls.certificate, tls.key, tls.ca",
        refusal(GOOD + "nodes: 1\n"));
  }

  @Test
  void aMissingKeyIsNamed() {
    assertEquals("f: missing key \"cluster\"", refusal(GOOD.replace("cluster: skerry-1", "")));
  }

  @Test
  void anAddressWithoutPortIsRefused() {
    assertTrue(refusal(GOOD.replace(":7000", "")).contains("is not host:port"));
  }

  @Test
  void whatIsNotYamlIsRefused() {
    assertTrue(refusal("metadataServers: [").startsWith("f:1: invalid YAML"));
    assertEquals("f: the file is empty", refusal(""));
  }
}
