package io.skerry.client.auth;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Secret;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The credentials and server addresses obtained by joining a cluster.
///
/// @param role `metadata`, `storage`, `worker`, `user`, `admin` or `mirror`
/// @param certificateChain PEM, leaf certificate first
/// @param privateKey PEM, PKCS #8; generated locally and never transmitted
/// @param ca the cluster's CA certificate, as PEM
/// @param metadataServers gRPC addresses, as host:port
/// @param bootstrap configuration for a joining metadata server; empty for other roles
public record JoinedIdentity(
    String cluster,
    String name,
    Role role,
    String site,
    String rack,
    String certificateChain,
    String privateKey,
    String ca,
    List<String> metadataServers,
    Optional<BootstrapConfig> bootstrap)
    implements Secret {
  /// The cluster-wide configuration that a new metadata server needs.
  ///
  /// @param servers the existing metadata servers
  /// @param settings values that must match on all metadata servers, by configuration key
  public record BootstrapConfig(
      @JsonAs(TEXT) long incarnation,
      int dataGroups,
      List<Server> servers,
      Map<String, String> settings) {
    public BootstrapConfig {
      servers = List.copyOf(servers);
      settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }
  }

  /// A metadata server: addresses are host:port.
  public record Server(String node, String address, String joinAddress) {}

  public JoinedIdentity {
    metadataServers = List.copyOf(metadataServers);
  }

  @Override
  public String toString() {
    return "JoinedIdentity[" + cluster + ", " + role + '/' + name + ']';
  }
}
