package io.skerry.provision;

import io.skerry.client.auth.JoinedIdentity;
import io.skerry.daemon.config.ConfigTemplate;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Writes the credentials and configuration of a server or user that has joined a cluster.
public final class NodeFiles {
  private NodeFiles() {}

  /// The addresses of one server, each as `host:port`.
  ///
  /// @param listen the address to bind; unused by workers
  /// @param advertise the address that clients and peers connect to
  /// @param join the join address of a metadata server; otherwise unused
  public record Addresses(String listen, String advertise, String status, String join) {

    String joinListen() {
      return new HostPort(HostPort.parse(listen).host(), HostPort.parse(join).port()).toString();
    }
  }

  /// Writes the certificate, private key and CA certificate under their standard names.
  public static void writeIdentity(Path dir, JoinedIdentity identity) throws IOException {
    createPrivateDir(dir);
    DurableFiles.replace(
        dir.resolve("certificate.pem"), identity.certificateChain(), FileProtection.READABLE);
    DurableFiles.replace(dir.resolve("authority.pem"), identity.ca(), FileProtection.READABLE);
    DurableFiles.replace(dir.resolve("key.pem"), identity.privateKey(), FileProtection.PRIVATE);
  }

  /// Creates a private directory, or makes an existing one private.
  public static void createPrivateDir(Path dir) throws IOException {
    Files.createDirectories(dir);
    PrivateFiles.restrict(dir);
  }

  /// Atomically creates a server's `conf` directory, containing `<role>.yaml` and `tls`.
  ///
  /// @param masterKey path of the master key file; read only by metadata servers
  /// @param raftRole read only by metadata servers
  public static void writeServer(
      Path dir, JoinedIdentity identity, Addresses addresses, Path masterKey, RaftRole raftRole)
      throws IOException {
    Path conf = dir.resolve("conf.new");
    Files.createDirectories(conf);
    writeIdentity(conf.resolve("tls"), identity);
    ServerRole role = ServerRole.of(identity.role().label());
    Map<String, Object> values = new HashMap<>();
    values.put("cluster", identity.cluster());
    values.put("node", identity.name());
    values.put("site", identity.site());
    values.put("statusListen", addresses.status());
    values.put("storeCredentials", SharedKeys.storeCredentials(dir, masterKey));
    if (role != ServerRole.WORKER) {
      values.put("rack", identity.rack());
      values.put("listen", addresses.listen());
      values.put("advertise", addresses.advertise());
    }
    if (role == ServerRole.METADATA) {
      JoinedIdentity.BootstrapConfig cluster = identity.bootstrap().orElseThrow();
      values.putAll(cluster.settings());
      values.put("incarnation", cluster.incarnation());
      values.put("dataGroups", cluster.dataGroups());
      values.put("initialPeers", cluster.servers().stream().map(NodeFiles::peer).toList());
      values.put("joinListen", addresses.joinListen());
      values.put("joinAdvertise", addresses.join());
      values.put("masterKey", masterKey);
      values.put("learner", raftRole == RaftRole.LEARNER);
      values.put("tieBreaker", raftRole == RaftRole.TIE_BREAKER);
    } else {
      values.put("metadataServers", identity.metadataServers());
    }
    String text = ConfigTemplate.render(schema(role), values);
    DurableFiles.replace(conf.resolve(role.label() + ".yaml"), text, FileProtection.READABLE);
    DurableFiles.rename(conf, dir.resolve("conf"));
  }

  /// Returns the record to which a role's configuration file is bound.
  public static Class<? extends Record> schema(ServerRole role) {
    return switch (role) {
      case METADATA -> MetadataConfig.class;
      case STORAGE -> StorageConfig.class;
      case WORKER -> WorkerConfig.class;
    };
  }

  private static MetadataConfig.InitialPeer peer(JoinedIdentity.Server server) {
    return new MetadataConfig.InitialPeer(
        server.node(), HostPort.parse(server.address()), HostPort.parse(server.joinAddress()));
  }
}
