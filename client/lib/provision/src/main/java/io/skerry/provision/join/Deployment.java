package io.skerry.provision.join;

import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.EnrollmentSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What all servers that use `skerry enroll` know about each other. An address has the gRPC port;
/// the next two ports are the join and status ports.
///
/// @param metadata all metadata servers; the first one creates the cluster
/// @param secrets the directory of the enrollment secrets and `master.key`
public record Deployment(
    List<HostPort> metadata, List<HostPort> storage, Path secrets, String site) {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

  static HostPort joinAddress(HostPort server) {
    return new HostPort(server.host(), server.port() + 1);
  }

  static HostPort statusAddress(HostPort server) {
    return new HostPort(server.host(), server.port() + 2);
  }

  Path masterKey() {
    return secrets.resolve("master.key");
  }

  EnrollmentSecret secret(Role role) throws IOException {
    return EnrollmentSecret.read(secrets, role);
  }

  /// Makes one attempt to obtain a certificate, with the errors of [JoinClient#enroll].
  public JoinedIdentity enroll(Role role, String name, JoinKey key, List<String> hosts)
      throws IOException {
    List<String> servers = metadata.stream().map(it -> joinAddress(it).toString()).toList();
    return JoinClient.join(
        JoinClient.enroll(servers, secret(role), name, key), key, hosts, JOIN_TIMEOUT);
  }
}
