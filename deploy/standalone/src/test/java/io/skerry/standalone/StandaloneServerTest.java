package io.skerry.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.LocalGateway;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.StandaloneDirectory;
import io.skerry.provision.local.StandaloneDirectory.Options;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The directory, ports and gateway settings of a server whose nodes are never started.
final class StandaloneServerTest {
  private static final Options STORED = options(Optional.empty(), Optional.empty());
  private static final Options FREE_PORTS = options(Optional.empty(), Optional.of(0));

  private final Path dir;
  private final LocalLayout layout;

  StandaloneServerTest(@TempDir Path home) {
    dir = home.resolve("server");
    layout = new LocalLayout(dir);
  }

  private static Options options(Optional<String> host, Optional<Integer> port) {
    return new Options(host, port, Optional.empty(), false);
  }

  private LocalNode open(Options options) throws IOException {
    try (StandaloneServer server = new StandaloneServer(layout, options, _ -> {})) {
      return server.metadataNode();
    }
  }

  /// Creates the directory without the keys and databases of a cluster, which take seconds.
  private void initialize() throws IOException {
    StandaloneDirectory.open(layout, FREE_PORTS, _ -> "test").close();
  }

  private void assertRefused(RefusalCode code, String reason, Options options) {
    String line = assertThrows(ProvisionException.class, () -> open(options)).toString();
    assertTrue(line.contains(reason) && code.isTagOf(line), line);
  }

  @Test
  void addressIsFixedAtTheFirstStart() throws IOException {
    initialize();
    LocalNode first = open(STORED);
    assertTrue(first.isLoopback());
    assertEquals(first, open(FREE_PORTS));
    RefusalCode invalid = RefusalCode.CONFIGURATION_INVALID;
    assertRefused(invalid, "--host 127.0.0.1", options(Optional.of("127.0.0.2"), Optional.empty()));
    assertRefused(invalid, "--port " + first.port(), options(Optional.empty(), Optional.of(1)));
    assertRefused(
        invalid,
        "--site a",
        new Options(Optional.empty(), Optional.empty(), Optional.of("b"), false));

    Files.delete(dir.resolve("cluster.yaml"));
    assertRefused(RefusalCode.DIRECTORY_FOREIGN, "not empty", STORED);
  }

  @Test
  void gatewaysKeepTheirPortsAndCanBeDisabled() throws IOException {
    initialize();
    LocalGateway files = new LocalGateway(layout);
    Files.createDirectories(files.dir().resolve("conf"));
    Files.writeString(files.consoleConfigFile(), "listen: 127.0.0.1:1");
    assertEquals(2, EmbeddedGateway.configure(files, true).size());
    String s3 = Files.readString(files.configFile());

    Files.writeString(files.consoleConfigFile(), "listen: 127.0.0.1:1\nenabled: false");
    assertEquals(1, EmbeddedGateway.configure(files, false).size());
    assertEquals(s3, Files.readString(files.configFile()));

    Files.writeString(files.configFile(), s3 + "\nmisspelled: 1\n");
    try (StandaloneServer server = new StandaloneServer(layout, STORED, _ -> {})) {
      String line = assertThrows(ProvisionException.class, server::start).toString();
      assertTrue(line.contains("misspelled"), line);
    }
  }

  @Test
  void aBusyPortIsRefusedBeforeItIsStored() throws IOException {
    try (ServerSocket busy =
        new ServerSocket(LocalLayout.PORTS.allocate(), 1, InetAddress.getLoopbackAddress())) {
      assertRefused(
          RefusalCode.PORT_UNAVAILABLE,
          "--port",
          options(Optional.empty(), Optional.of(busy.getLocalPort())));
    }
    assertFalse(Files.exists(dir.resolve("cluster.yaml")));
  }

  @Test
  void aPreReleaseDirectoryIsRefusedAndLeftUnchanged() throws IOException {
    Path file = Files.createDirectories(dir).resolve("cluster.yaml");
    Files.writeString(file, "cluster: old\n");

    assertRefused(RefusalCode.FORMAT_INCOMPATIBLE, "incompatible version", STORED);

    assertEquals("cluster: old\n", Files.readString(file));
    try (var entries = Files.list(dir)) {
      assertEquals(List.of(file), entries.toList());
    }
  }
}
