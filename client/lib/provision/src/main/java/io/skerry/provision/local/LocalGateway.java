package io.skerry.provision.local;

import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.daemon.config.ConfigTemplate;
import io.skerry.daemon.config.ConsoleConfig;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.S3Config;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ServerRole;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The files of the S3 gateway and the shared console of a standalone server or local cluster.
public record LocalGateway(LocalLayout layout) {
  static final String DIRECTORY = "gateway";

  private static final int PORT_OFFSET = 30;
  private static final int STATUS_PORT_OFFSET = 32;
  private static final int CONSOLE_PORT_OFFSET = 40;
  private static final int MAX_PORT = 65_535;

  public Path dir() {
    return layout.dir().resolve(DIRECTORY);
  }

  public Path configFile() {
    return dir().resolve("conf").resolve("s3.yaml");
  }

  /// Returns the configuration. The first call creates it, with loopback ports that are free then
  /// and persist, because clients store the endpoint.
  ///
  /// @throws io.skerry.daemon.config.ConfigException if the file is invalid
  public S3Config configure() throws IOException {
    if (!Files.exists(configFile())) {
      Map<String, HostPort> values =
          Map.of(
              "listen", freeAddress(preferredPort()),
              "statusListen", freeAddress(firstServer().port() + STATUS_PORT_OFFSET));
      create(configFile(), ConfigTemplate.render(S3Config.class, values));
    }
    return S3Config.read(configFile());
  }

  /// Returns the port that a new configuration of the S3 gateway gets if it is free.
  public int preferredPort() {
    return firstServer().port() + PORT_OFFSET;
  }

  public Path consoleConfigFile() {
    return configFile().resolveSibling("console.yaml");
  }

  /// Like [#configure], for the console. It is reachable from other machines if the cluster is.
  public ConsoleConfig configureConsole() throws IOException {
    if (!Files.exists(consoleConfigFile())) {
      int port = freeAddress(firstServer().port() + CONSOLE_PORT_OFFSET).port();
      String host = MetadataConfig.read(layout.config(firstServer())).listen().host();
      Map<String, HostPort> values = Map.of("listen", new HostPort(host, port));
      create(consoleConfigFile(), ConfigTemplate.render(ConsoleConfig.class, values));
    }
    return ConsoleConfig.read(consoleConfigFile());
  }

  private void create(Path file, String text) throws IOException {
    NodeFiles.createPrivateDir(dir());
    Files.createDirectories(dir().resolve("conf"));
    DurableFiles.replace(file, text, FileProtection.READABLE);
  }

  private static HostPort freeAddress(int preferred) {
    boolean free = preferred <= MAX_PORT && PortRange.isFree(preferred);
    return new HostPort(LocalNode.HOST, free ? preferred : LocalLayout.PORTS.allocate());
  }

  /// Returns the name under which other machines reach the cluster, if they can.
  public Optional<String> host() {
    return Optional.of(firstServer()).filter(it -> !it.isLoopback()).map(LocalNode::host);
  }

  private LocalNode firstServer() {
    return layout.readOrFail().nodes().stream()
        .filter(node -> node.role() == ServerRole.METADATA)
        .findFirst()
        .orElseThrow();
  }

  /// Returns whether the gateway has obtained an identity before.
  public boolean hasIdentity() {
    return Files.exists(dir().resolve(GatewayIdentity.DIRECTORY));
  }

  /// Returns the directory of the console's identity and certificate.
  public Path consoleDir() {
    return dir().resolve("console");
  }

  /// Returns the identity in [#dir] or [#consoleDir], which the cluster's administrator issues if
  /// necessary.
  public ClientConfig identity(Path service) throws IOException {
    return GatewayIdentity.obtain(
        new LocalClusterFile(layout.dir()).profile().clientConfig(Optional.of("admin")), service);
  }
}
