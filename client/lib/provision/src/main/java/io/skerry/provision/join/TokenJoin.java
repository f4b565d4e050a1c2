package io.skerry.provision.join;

import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.RaftRole;
import io.skerry.provision.ServerRole;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.JoinToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Exchanges a join token for a user identity or a server's configuration directory.
public final class TokenJoin {
  private static final String LOOPBACK = "127.0.0.1";

  private TokenJoin() {}

  /// Settings that apply if the token is for a server. An empty value selects the default.
  ///
  /// @param dir the directory to create; by default the server's name in the working directory
  /// @param host the advertised host; by default the local address that reaches the cluster
  /// @param masterKey by default `keys/master.key` next to `dir`; only for metadata servers
  /// @param raftRole only for metadata servers
  public record ServerOptions(
      Optional<Path> dir,
      Optional<String> host,
      Ports ports,
      Optional<Path> masterKey,
      RaftRole raftRole) {
    public ServerOptions {
      host = host.map(HostPort::stripBrackets);
    }
  }

  /// A server's ports. By default, the join and status ports follow the gRPC port.
  public record Ports(Optional<Integer> grpc, Optional<Integer> join, Optional<Integer> status) {
    public Ports {
      if (Stream.of(grpc, join, status)
          .flatMap(Optional::stream)
          .anyMatch(port -> port < 1 || port > ServerAddresses.MAX_PORT)) {
        throw ProvisionException.usage("a port must be between 1 and " + ServerAddresses.MAX_PORT);
      }
    }
  }

  /// What the token was for.
  public sealed interface Result {}

  /// A user or gateway, whose identity is now in the configuration file.
  public record User(RegisteredIdentity identity, Role role) implements Result {}

  /// A server that is ready to start.
  ///
  /// @param config its configuration file
  /// @param advertised its address, unless it is a worker
  /// @param missingMasterKey where a metadata server needs the master key, if it is not there yet
  public record Server(
      String cluster,
      String name,
      ServerRole role,
      Path config,
      Optional<String> advertised,
      Optional<Path> missingMasterKey)
      implements Result {}

  /// Joins the cluster that the token names. After a lost response, the call may be repeated with
  /// the same token.
  ///
  /// @throws ProvisionException if the token is malformed or the directory already has a server
  /// @throws SkerryException TOKEN_REFUSED if the token is used or expired, or UNAVAILABLE
  public static Result join(
      ProcessEnvironment environment, String token, ServerOptions options, Duration timeout)
      throws IOException {
    if (options.dir().filter(dir -> Files.exists(dir.resolve("conf"))).isPresent()) {
      throw ProvisionException.of(options.dir().get() + ": already contains a conf directory");
    }
    try {
      JoinToken.parse(token);
    } catch (IllegalArgumentException e) {
      throw ProvisionException.usage(String.valueOf(e.getMessage()));
    }
    PendingKey pending = PendingKey.of(environment, token);
    JoinedIdentity identity = requestIdentity(token, pending, options, timeout);
    Result result =
        identity.role().isServer()
            ? configureServer(environment, identity, options)
            : new User(
                IdentityRegistration.install(environment, identity, identity.metadataServers()),
                identity.role());
    pending.delete();
    return result;
  }

  private static JoinedIdentity requestIdentity(
      String token, PendingKey pending, ServerOptions options, Duration timeout)
      throws IOException {
    try {
      return JoinClient.join(
          token, pending.loadOrCreate(), options.host().stream().toList(), timeout);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e.withSuffix("; it is safe to retry the same command");
      }
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        pending.delete(); // a retry cannot succeed
      }
      throw e;
    }
  }

  /// The token is now consumed, so missing or superfluous options are tolerated rather than lose
  /// the identity.
  private static Server configureServer(
      ProcessEnvironment environment, JoinedIdentity identity, ServerOptions options)
      throws IOException {
    Path dir = options.dir().orElseGet(() -> environment.resolve(identity.name()));
    ServerRole role = ServerRole.of(identity.role().label());
    Ports ports = options.ports();
    int port =
        ports
            .grpc()
            .orElse(
                role == ServerRole.METADATA
                    ? ServerAddresses.METADATA_PORT
                    : ServerAddresses.STORAGE_PORT);
    int status =
        role == ServerRole.WORKER && ports.grpc().isEmpty()
            ? ServerAddresses.WORKER_STATUS_PORT
            : port + 2;
    String host =
        options.host().orElseGet(() -> ServerAddresses.localAddressFor(identity.metadataServers()));
    NodeFiles.Addresses addresses =
        new NodeFiles.Addresses(
            ServerAddresses.listenAddress(new HostPort(host, port)).toString(),
            new HostPort(host, port).toString(),
            LOOPBACK + ':' + ports.status().orElse(status),
            new HostPort(host, ports.join().orElse(port + 1)).toString());
    Path key =
        options.masterKey().orElseGet(() -> dir.resolveSibling("keys").resolve("master.key"));
    NodeFiles.writeServer(dir, identity, addresses, key, options.raftRole());
    return new Server(
        identity.cluster(),
        identity.name(),
        role,
        dir.resolve("conf").resolve(role.label() + ".yaml"),
        role == ServerRole.WORKER ? Optional.empty() : Optional.of(addresses.advertise()),
        role == ServerRole.METADATA && !Files.exists(key) ? Optional.of(key) : Optional.empty());
  }
}
