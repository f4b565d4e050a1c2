package io.skerry.cli.setup;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.Profile;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.NodeFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.JoinToken;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Exchanges a join token for a user identity or a server's configuration directory.
@Command(
    name = "join",
    header = "Join a cluster with a token.",
    description =
        "A user token adds an identity to your configuration file. A server token creates DIR/conf"
            + " with the server's certificates and configuration.",
    footer = {
      "  skerry join skj1.aGVsbG8...",
      "  skerry join skj1.aGVsbG8... --dir /etc/skerry/s1 --host 10.0.0.7",
      "  skerry join skj1.aGVsbG8... --dir /etc/skerry/m4 --host 10.0.0.8 \\",
      "              --master-key /etc/skerry/keys/master.key"
    })
public final class JoinCommand extends Subcommand {
  private static final int TIMEOUT_SECONDS = 30;
  static final int STORAGE_PORT = 9410;
  static final int METADATA_PORT = 9400;
  static final int WORKER_STATUS_PORT = 9422;
  private static final String LOOPBACK = "127.0.0.1";

  @Parameters(
      paramLabel = "TOKEN",
      description =
          "Token from skerry user invite or token create, or - to read it from standard input.")
  private String token = "";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Server directory to create (default: the server's name).")
  private Optional<String> directory = Optional.empty();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Host name or address that the server advertises (default: the local address used to"
              + " reach the cluster). Unless this is a local IP address, the server listens on all"
              + " interfaces.")
  private Optional<String> hostOption = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "gRPC port of the server (default: 9410, or 9400 for a metadata server).")
  private Optional<Integer> portOption = Optional.empty();

  @Option(
      names = "--join-port",
      paramLabel = "PORT",
      description = "Metadata servers only: port for join requests (default: PORT+1).")
  private Optional<Integer> joinPort = Optional.empty();

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      description =
          "Metadata servers only: path of the master key file (default: keys/master.key next to"
              + " DIR).")
  private Optional<String> masterKey = Optional.empty();

  @Option(
      names = "--learner",
      description =
          "Metadata servers only: join as a non-voting replica, which writes do not wait for.")
  private boolean learner;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description =
          "Monitoring port on the loopback address (default: PORT+2, or 9422 for a worker).")
  private Optional<Integer> statusPort = Optional.empty();

  @Override
  public Integer call() throws IOException {
    if (directory.isPresent()
        && Files.exists(context().normalizedPath(directory.get()).resolve("conf"))) {
      throw CommandException.of(directory.get() + ": already contains a conf directory");
    }
    hostOption = hostOption.map(HostPort::stripBrackets);
    if (Stream.of(portOption, joinPort, statusPort)
        .flatMap(Optional::stream)
        .anyMatch(port -> port < 1 || port > InitialServers.MAX_PORT)) {
      throw CommandException.usage("a port must be between 1 and " + InitialServers.MAX_PORT);
    }
    if (token.equals("-")) {
      token = Terminal.readFirstLine();
    }
    try {
      JoinToken.parse(token);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
    Duration timeout =
        Duration.ofSeconds(context().globals().timeoutSeconds().orElse(TIMEOUT_SECONDS));
    PendingKey pending = PendingKey.of(context(), token);
    JoinedIdentity identity = requestIdentity(pending, timeout);
    if (Role.parse(identity.role()).filter(Role::isServer).isPresent()) {
      configureServer(identity);
    } else {
      configureUser(identity);
    }
    pending.delete();
    return ExitCode.DONE;
  }

  private JoinedIdentity requestIdentity(PendingKey pending, Duration timeout) throws IOException {
    try {
      return JoinClient.join(token, pending.loadOrCreate(), hostOption.stream().toList(), timeout);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw new SkerryException(
            e.errorCode(), e.path(), e.getMessage() + "; it is safe to retry the same command", e);
      }
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        pending.delete(); // a retry cannot succeed
      }
      throw e;
    }
  }

  private void configureServer(JoinedIdentity identity) throws IOException {
    // The token is now consumed, so tolerate missing or superfluous options rather than lose the
    // identity.
    Path dir = context().normalizedPath(directory.orElse(identity.name()));
    boolean worker = identity.role().equals(Role.WORKER.label());
    int port = portOption.orElse(identity.bootstrap().isPresent() ? METADATA_PORT : STORAGE_PORT);
    String host = hostOption.orElseGet(() -> localAddressFor(identity.metadataServers()));
    NodeFiles.Addresses addresses =
        new NodeFiles.Addresses(
            listenAddress(new HostPort(host, port)).toString(),
            new HostPort(host, port).toString(),
            LOOPBACK
                + ':'
                + statusPort.orElse(worker && portOption.isEmpty() ? WORKER_STATUS_PORT : port + 2),
            new HostPort(host, joinPort.orElse(port + 1)).toString());
    Path key =
        masterKey
            .map(context()::normalizedPath)
            .orElseGet(() -> dir.resolveSibling("keys").resolve("master.key"));
    NodeFiles.writeServer(dir, identity, addresses, key, learner);
    if (identity.bootstrap().isPresent() && !Files.exists(key)) {
      printLine("copy the cluster's master key to " + key + ", mode 0600");
    }
    Path config = dir.resolve("conf").resolve(identity.role() + ".yaml");
    printLine("joined " + identity.cluster() + " as " + identity.name());
    if (!worker) {
      printLine("advertised address: " + addresses.advertise());
    }
    printLine(
        "start the server with: "
            + context().command()
            + " server "
            + identity.role()
            + " --config "
            + config);
  }

  /// Returns the local address that routes to one of the servers. Sends no packets.
  private static String localAddressFor(List<String> servers) {
    List<InetAddress> localAddresses = new ArrayList<>();
    for (String server : servers) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(HostPort.parse(server).socketAddress());
        localAddresses.add(socket.getLocalAddress());
      } catch (SocketException e) {
        // Try the next server.
      }
    }
    return localAddresses.stream()
        .min(Comparator.comparing(InetAddress::isLoopbackAddress)) // prefer non-loopback
        .orElseThrow(() -> CommandException.of("no route to " + servers + "; retry with --host"))
        .getHostAddress();
  }

  /// Returns the advertised address if it is certainly local, or else the wildcard address. An
  /// address may be behind NAT, and a host name may move or map to loopback in `/etc/hosts`.
  static HostPort listenAddress(HostPort advertised) throws SocketException {
    Optional<InetAddress> literal = advertised.literal();
    boolean local =
        literal.isPresent()
            ? literal.get().isLoopbackAddress()
                || NetworkInterface.getByInetAddress(literal.get()) != null
            : advertised.host().equals("localhost");
    return local ? advertised : new HostPort("0.0.0.0", advertised.port());
  }

  private void configureUser(JoinedIdentity identity) throws IOException {
    Path config = IdentityRegistration.install(context(), identity, identity.metadataServers());
    printLine("joined " + identity.cluster() + " as " + identity.name());
    printLine("configuration file: " + config);
    String command = context().command();
    if (!isDefault(identity)) {
      command += " -C " + identity.cluster() + " --as " + identity.name();
      printLine("commands here use another cluster or identity unless you select this one");
    }
    printLine("next, keep a local folder in sync with a directory that is shared with you:");
    printLine("  " + command + " sync add ~/FOLDER /NAMESPACE/PATH");
  }

  private boolean isDefault(JoinedIdentity identity) {
    try {
      Profile selected = new Connections(context()).select(Optional.empty());
      return selected.name().equals(identity.cluster())
          && context()
              .variable("SKERRY_AS")
              .or(selected::identity)
              .orElse("")
              .equals(identity.name());
    } catch (CommandException | ConfigurationException e) {
      return false;
    }
  }
}
