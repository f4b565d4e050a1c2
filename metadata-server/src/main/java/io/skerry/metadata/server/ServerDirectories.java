package io.skerry.metadata.server;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.ConfigTemplate;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.MetadataConfig.InitialPeer;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.SecretFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.PresentedCredential;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes the directories of a cluster's initial metadata servers and the administrator's
/// credentials. Never overwrites existing files.
final class ServerDirectories {
  private static final String WILDCARD_ADDRESS = "0.0.0.0";
  private static final String LOOPBACK = "127.0.0.1";

  private final SecureRandom random;
  private final InstantSource clock;

  ServerDirectories(SecureRandom random, InstantSource clock) {
    this.random = random;
    this.clock = clock;
  }

  /// Settings shared by all servers.
  ///
  /// @param bootstrap path of the bootstrap file, relative to a server's directory
  record Cluster(String name, long incarnation, int dataGroups, Optional<String> bootstrap) {}

  /// Returns a 32-bit timestamp followed by 16 random bits.
  long newIncarnation() {
    return (clock.instant().getEpochSecond() & 0xffff_ffffL) << 16 | random.nextInt(1 << 16);
  }

  static List<MetadataConfig> configs(InitSpec spec, Cluster cluster) throws StartRefusedException {
    try {
      if (!CertificateAuthority.isValidLabel(spec.admin().name())) {
        throw new IllegalArgumentException("admin name \"" + spec.admin().name() + "\" is invalid");
      }
      List<InitialPeer> voters = new ArrayList<>();
      for (InitSpec.Server server : spec.metadata()) {
        voters.add(
            new InitialPeer(
                server.node(),
                new HostPort(server.host(), server.port()),
                new HostPort(server.host(), server.joinPort())));
      }
      List<MetadataConfig> configs = new ArrayList<>();
      for (InitSpec.Server server : spec.metadata()) {
        configs.add(config(spec, server, cluster, voters));
      }
      return configs;
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID,
          Subject.CLUSTER,
          "invalid cluster settings: " + e.getMessage(),
          e);
    }
  }

  private static MetadataConfig config(
      InitSpec spec, InitSpec.Server server, Cluster cluster, List<InitialPeer> voters) {
    if (!CertificateAuthority.isAllowedHost(server.host())) {
      throw new IllegalArgumentException(
          "host \"" + server.host() + "\" is not a valid host name or IP address");
    }
    String bind = server.host().startsWith("127.") ? server.host() : WILDCARD_ADDRESS;
    Map<String, Object> values = new HashMap<>();
    values.put("cluster", cluster.name());
    values.put("incarnation", cluster.incarnation());
    values.put("node", server.node());
    values.put("site", server.site());
    values.put("rack", server.rack());
    values.put("tieBreaker", server.tieBreaker());
    values.put("listen", new HostPort(bind, server.port()));
    values.put("advertise", new HostPort(server.host(), server.port()));
    values.put("joinListen", new HostPort(bind, server.joinPort()));
    values.put("joinAdvertise", new HostPort(server.host(), server.joinPort()));
    values.put("statusListen", new HostPort(LOOPBACK, server.statusPort()));
    values.put("dataGroups", cluster.dataGroups());
    values.put("initialPeers", voters);
    values.put("masterKey", masterKey(spec, server));
    values.put(
        "storeCredentials", SharedKeys.storeCredentials(server.directory(), spec.masterKey()));
    values.put("bootstrap", cluster.bootstrap());
    String text = ConfigTemplate.render(MetadataConfig.class, values);
    return ConfigBinder.parse(MetadataConfig.class, server.node(), text, Path.of(""));
  }

  /// Returns a relative path if the key is next to the server's directory, so that both can be
  /// moved together.
  private static Path masterKey(InitSpec spec, InitSpec.Server server) {
    Path parent = server.directory().getParent();
    return parent != null && spec.masterKey().startsWith(parent)
        ? server.directory().relativize(spec.masterKey())
        : spec.masterKey();
  }

  static void refuseExisting(InitSpec spec) throws StartRefusedException {
    List<Path> paths = new ArrayList<>();
    paths.add(spec.admin().directory().resolve("key.pem"));
    for (InitSpec.Server server : spec.metadata()) {
      paths.add(server.directory().resolve("conf"));
      paths.add(server.directory().resolve("data"));
    }
    for (Path path : paths) {
      if (Files.exists(path)) {
        throw new StartRefusedException(
            RefusalCode.OUTPUT_REFUSED,
            Subject.localPath(path),
            path + " already exists; refusing to overwrite it");
      }
    }
  }

  void writeServer(InitSpec.Server server, MetadataConfig config, CertificateAuthority ca)
      throws IOException, GeneralSecurityException {
    Path conf = server.directory().resolve("conf");
    PeerIdentity identity = new PeerIdentity(config.cluster(), Role.METADATA, config.node());
    writeIdentity(conf.resolve("tls"), identity, ca, List.of(server.host()));
    Files.writeString(conf.resolve("metadata.yaml"), ConfigTemplate.render(config));
  }

  void writeIdentity(Path dir, PeerIdentity identity, CertificateAuthority ca, List<String> hosts)
      throws IOException, GeneralSecurityException {
    var _ = writeIdentity(dir, identity, ca, hosts, Optional.empty());
  }

  /// @param device present if the cluster has or will have a row for it
  /// @return the SHA-256 of the public key, in hex
  String writeIdentity(
      Path dir,
      PeerIdentity identity,
      CertificateAuthority ca,
      List<String> hosts,
      Optional<PresentedCredential> device)
      throws IOException, GeneralSecurityException {
    KeyPair pair = CertificateAuthority.newKeyPair();
    var issuance = CertificateAuthority.Issuance.renewable(clock.instant(), device);
    X509Certificate certificate = ca.issue(identity, pair.getPublic(), hosts, issuance);
    SecretFiles.create(
        dir.resolve("key.pem"), ascii(Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded())));
    Files.writeString(dir.resolve("certificate.pem"), ca.chain(certificate));
    Files.writeString(dir.resolve("authority.pem"), ca.trust().pem());
    return Sha256.hex(pair.getPublic().getEncoded());
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
