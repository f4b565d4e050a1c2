package io.skerry.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests parsing and validation of `worker.yaml`.
final class WorkerConfigTest {
  private static final String VALID =
      """
      cluster: skerry-1
      node: w1
      statusListen: "127.0.0.1:7003"
      metadataServers: ["127.0.0.1:7000"]
      tls: {certificate: conf/tls/certificate.pem, key: conf/tls/key.pem, ca: /ca.pem}
      """;

  private static String parseError(String yaml) {
    ConfigException e =
        assertThrows(
            ConfigException.class,
            () -> ConfigBinder.parse(WorkerConfig.class, "f", yaml, Path.of("/node")));
    return String.valueOf(e.getMessage());
  }

  @Test
  void appliesDefaults() {
    WorkerConfig config = ConfigBinder.parse(WorkerConfig.class, "f", VALID, Path.of("/node"));
    assertEquals("a", config.site());
    assertEquals(7003, config.statusListen().port());
    assertEquals(List.of("127.0.0.1:7000"), config.metadataAddresses());
    assertEquals(Path.of("/node/conf/tls/key.pem"), config.tls().key());
    assertEquals(Path.of("/ca.pem"), config.tls().ca());
  }

  @Test
  void reportsUnknownKey() {
    int line = (int) (VALID + "nodes: 1\n").lines().count();
    assertEquals(
        "f:"
            + line
            + ": unknown key \"nodes\" (did you mean \"node\"?);"
            + " valid keys: cluster, node, site, statusListen,"
            + " metadataServers, tls.certificate, tls.key, tls.ca, storeCredentials,"
            + " resources.tasks",
        parseError(VALID + "nodes: 1\n"));
  }

  @Test
  void reportsMissingKey() {
    assertEquals("f: missing key \"cluster\"", parseError(VALID.replace("cluster: skerry-1", "")));
  }

  @Test
  void rejectsAddressWithoutPort() {
    assertTrue(parseError(VALID.replace(":7000", "")).contains("is not host:port"));
  }

  @Test
  void saysWhyFileCannotBeRead(@TempDir Path directory) throws IOException {
    Path binary = Files.write(directory.resolve("binary"), new byte[] {-1});
    Map.of(
            directory,
            "cannot be read: Is a directory",
            directory.resolve("missing"),
            "no such configuration file",
            binary,
            "not UTF-8 text")
        .forEach((file, reason) ->
            assertEquals(
                file + ": " + reason,
                assertThrows(
                        ConfigException.class, () -> ConfigBinder.read(WorkerConfig.class, file))
                    .getMessage()));
  }

  @Test
  void rejectsInvalidYaml() {
    assertTrue(parseError("metadataServers: [").startsWith("f:1: invalid YAML"));
    assertEquals("f: the file is empty", parseError(""));
  }
}
