package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.NodeFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.JoinToken;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Turns a token into an identity of this user, or into the folder of a server.
@Command(
    name = "join",
    header = "Join a cluster with a token.",
    description =
        "A user's token adds the identity to the configuration file. A server's token makes"
            + " DIR/conf with certificates and settings.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry join skj1.aGVsbG8...",
      "  skerry join skj1.aGVsbG8... --dir /etc/skerry/s1 --host 10.0.0.7",
      "  skerry join skj1.aGVsbG8... --dir /etc/skerry/m4 --host 10.0.0.8 \\",
      "              --master-key /etc/skerry/keys/master.key"
    })
public final class JoinCommand implements Callable<Integer> {
  private static final int SECONDS = 30;
  private static final int PORT = 9410;
  private static final int METADATA_PORT = 9400;
  private static final int WORKER_STATUS_PORT = 9422;
  private static final String LOOPBACK = "127.0.0.1";

  @Parameters(
      paramLabel = "TOKEN",
      description = "From: skerry token create; - reads it from standard input.")
  private String token = "";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Folder of a server, to be made (default: its name).")
  private Optional<String> directory = Optional.empty();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Name or address at which others reach a server (default: that from which it reaches the"
              + " cluster). Unless it is an IP address of this machine, the server listens on all.")
  private Optional<String> chosenHost = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Its gRPC port (default: 9410; of a metadata server 9400).")
  private Optional<Integer> chosenPort = Optional.empty();

  @Option(
      names = "--join-port",
      paramLabel = "PORT",
      description = "Of a metadata server: where others join (default: PORT+1).")
  private Optional<Integer> joinPort = Optional.empty();

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      description =
          "Of a metadata server: its copy of the cluster's master key (default: keys/master.key"
              + " beside DIR).")
  private Optional<String> masterKey = Optional.empty();

  @Option(
      names = "--learner",
      description =
          "Of a metadata server: it follows without a vote, so that no change waits for it.")
  private boolean learner;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description =
          "Its monitoring port on the loopback address (default: PORT+2; of a worker 9422).")
  private Optional<Integer> statusPort = Optional.empty();

  private final CommandContext shell;

  public JoinCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (directory.isPresent() && Files.exists(shell.local(directory.get()).resolve("conf"))) {
      throw CommandException.of(directory.get() + ": has a conf folder already");
    }
    chosenHost = chosenHost.map(HostPort::bare);
    if (Stream.of(chosenPort, joinPort, statusPort)
        .flatMap(Optional::stream)
        .anyMatch(port -> port < 1 || port > InitialServers.MAX_PORT)) {
      throw CommandException.usage("a port must be between 1 and " + InitialServers.MAX_PORT);
    }
    if (token.equals("-")) {
      token = firstLine();
    }
    try {
      JoinToken.parse(token);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
    Duration timeout = Duration.ofSeconds(shell.globals().timeoutSeconds().orElse(SECONDS));
    PendingKey pending = PendingKey.of(shell, token);
    JoinedIdentity identity = ask(pending, timeout);
    if (Role.ofWord(identity.role()).filter(Role::server).isPresent()) {
      server(identity);
    } else {
      user(identity);
    }
    pending.forget();
    return ExitCode.DONE;
  }

  private JoinedIdentity ask(PendingKey pending, Duration timeout) throws IOException {
    try {
      return JoinClient.join(token, pending.load(), chosenHost.stream().toList(), timeout);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw new SkerryException(
            e.errorCode(), e.path(), e.getMessage() + "; the same command may be repeated", e);
      }
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        pending.forget(); // no answer will ever be for this key
      }
      throw e;
    }
  }

  private void server(JoinedIdentity identity) throws IOException {
    // The token is used up by now: a missing --dir or an option too many must not lose the
    // identity.
    Path dir = shell.local(directory.orElse(identity.name()));
    boolean worker = identity.role().equals(Role.WORKER.word());
    int port = chosenPort.orElse(identity.founded().isPresent() ? METADATA_PORT : PORT);
    String host = chosenHost.orElseGet(() -> toward(identity.metadataServers()));
    NodeFiles.Addresses addresses =
        new NodeFiles.Addresses(
            listening(new HostPort(host, port)).toString(),
            new HostPort(host, port).toString(),
            LOOPBACK
                + ':'
                + statusPort.orElse(worker && chosenPort.isEmpty() ? WORKER_STATUS_PORT : port + 2),
            new HostPort(host, joinPort.orElse(port + 1)).toString());
    Path key =
        masterKey
            .map(shell::local)
            .orElseGet(() -> dir.resolveSibling("keys").resolve("master.key"));
    NodeFiles.writeServer(dir, identity, addresses, key, learner);
    if (identity.founded().isPresent() && !Files.exists(key)) {
      shell.terminal().line("copy the cluster's master key to " + key + ", mode 0600");
    }
    Path config = dir.resolve("conf").resolve(identity.role() + ".yaml");
    shell.terminal().line("joined " + identity.cluster() + " as " + identity.name());
    if (!worker) {
      shell.terminal().line("others must reach it at " + addresses.advertise());
    }
    shell
        .terminal()
        .line(
            "start it: " + shell.command() + " server " + identity.role() + " --config " + config);
  }

  /// The address of this machine on its route to one of these servers; no packet is sent.
  private static String toward(List<String> servers) {
    List<InetAddress> own = new ArrayList<>();
    for (String server : servers) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(HostPort.parse(server).socketAddress());
        own.add(socket.getLocalAddress());
      } catch (SocketException e) {
        // The next one may have an address and a route.
      }
    }
    return own.stream()
        .min(Comparator.comparing(InetAddress::isLoopbackAddress)) // one may be this very machine
        .orElseThrow(
            () -> CommandException.of("no route to " + servers + "; repeat this with --host"))
        .getHostAddress();
  }

  /// Where a server listens that others reach at this address: there if that is surely this
  /// machine. A router may translate an address, and a name may move, or be loopback in
  /// `/etc/hosts`.
  static HostPort listening(HostPort advertised) throws SocketException {
    Optional<InetAddress> literal = advertised.literal();
    boolean here =
        literal.isPresent()
            ? literal.get().isLoopbackAddress()
                || NetworkInterface.getByInetAddress(literal.get()) != null
            : advertised.host().equals("localhost");
    return here ? advertised : new HostPort("0.0.0.0", advertised.port());
  }

  private void user(JoinedIdentity identity) throws IOException {
    Path config = ClientConfigFile.of(shell.surroundings()).path().toAbsolutePath();
    Path dir =
        config.resolveSibling("identities").resolve(identity.cluster()).resolve(identity.name());
    NodeFiles.writeIdentity(dir, identity);
    JoinedFiles.register(
        shell,
        new JoinedFiles.Entry(
            identity.cluster(), identity.metadataServers(), identity.name(), dir));
    shell.terminal().line("joined " + identity.cluster() + " as " + identity.name());
    shell.terminal().line("settings: " + config);
  }

  /// Whoever pastes a token ends the line, not the input.
  private static String firstLine() {
    return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .findFirst()
        .orElse("");
  }
}
