package io.skerry.provision.join;

import io.skerry.client.auth.JoinKey;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.daemon.config.ConfigException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.provision.ProvisionException;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Enrolls a server, a gateway or an administrator with a reusable secret, and retries while the
/// cluster is unavailable.
///
/// @param timeout how long to retry; the last UNAVAILABLE error is then thrown
/// @param onWait receives the reason for waiting whenever it changes
public record Enrollment(Deployment deployment, Duration timeout, Consumer<String> onWait) {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private interface Attempt<T> {
    T run() throws IOException;
  }

  /// Returns the address of a server that uses the default ports.
  ///
  /// @throws ProvisionException unless `host` is a lower-case host name
  public static HostPort address(Role role, String host) {
    if (!host.matches("[a-z][a-z0-9.-]*")) {
      throw ProvisionException.usage(
          '"' + host + "\": expected a lower-case host name without a port");
    }
    return new HostPort(
        host,
        switch (role) {
          case METADATA -> ServerAddresses.METADATA_PORT;
          case STORAGE -> ServerAddresses.STORAGE_PORT;
          default -> ServerAddresses.WORKER_STATUS_PORT - 2;
        });
  }

  /// Adds a new administrator or gateway identity to the user's configuration file.
  public RegisteredIdentity enrollClient(Role role, ProcessEnvironment environment)
      throws IOException {
    JoinKey key = JoinKey.create();
    String name = role == Role.GATEWAY ? GatewayIdentity.NAME : "admin";
    JoinedIdentity identity = retry(() -> deployment.enroll(role, name, key, List.of()));
    // Some of the metadata servers may not have joined yet.
    List<String> servers =
        Stream.concat(
                identity.metadataServers().stream(),
                deployment.metadata().stream().map(HostPort::toString))
            .distinct()
            .toList();
    return IdentityRegistration.install(environment, identity, servers);
  }

  /// Prepares a server's directory, as [ServerEnrollment] describes.
  ///
  /// @return the name of the server in the cluster
  /// @throws ProvisionException if a setting is invalid or the directory belongs to another server
  public String enrollServer(
      ServerEnrollment.Server server, ServerEnrollment.Initializer initializer) throws IOException {
    try (var enrollment = new ServerEnrollment(deployment, server, initializer)) {
      return retry(enrollment::attempt);
    } catch (ConfigException e) {
      throw ProvisionException.of(String.valueOf(e.getMessage()));
    }
  }

  private <T> T retry(Attempt<T> attempt) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    String reported = "";
    while (true) {
      try {
        return attempt.run();
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.UNAVAILABLE || System.nanoTime() - deadline > 0) {
          throw e;
        }
        if (!reported.equals(e.getMessage())) {
          reported = String.valueOf(e.getMessage());
          onWait.accept(reported);
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }
}
