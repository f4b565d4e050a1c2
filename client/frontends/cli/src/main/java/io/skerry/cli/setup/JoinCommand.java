package io.skerry.cli.setup;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.Profile;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.provision.RaftRole;
import io.skerry.provision.join.RegisteredIdentity;
import io.skerry.provision.join.TokenJoin;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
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
      names = "--tie-breaker",
      description =
          "Metadata servers only: join as a voter that never stays leader. Run it at a third"
              + " location, so that either of two sites can continue alone.")
  private boolean tieBreaker;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description =
          "Monitoring port on the loopback address (default: PORT+2, or 9422 for a worker).")
  private Optional<Integer> statusPort = Optional.empty();

  @Override
  public Integer call() throws IOException {
    var options =
        new TokenJoin.ServerOptions(
            directory.map(context()::normalizedPath),
            hostOption,
            new TokenJoin.Ports(portOption, joinPort, statusPort),
            masterKey.map(context()::normalizedPath),
            raftRole());
    String text = token.equals("-") ? Terminal.readFirstLine() : token;
    Duration timeout =
        Duration.ofSeconds(context().globals().timeoutSeconds().orElse(TIMEOUT_SECONDS));
    switch (TokenJoin.join(context().processEnvironment(), text, options, timeout)) {
      case TokenJoin.Server server -> printServer(server);
      case TokenJoin.User user -> printUser(context(), user.identity(), user.role());
    }
    return ExitCode.DONE;
  }

  private RaftRole raftRole() {
    if (learner && tieBreaker) {
      throw CommandException.usage("--learner and --tie-breaker cannot be combined");
    }
    if (learner) {
      return RaftRole.LEARNER;
    }
    return tieBreaker ? RaftRole.TIE_BREAKER : RaftRole.VOTER;
  }

  private void printServer(TokenJoin.Server server) {
    server
        .missingMasterKey()
        .ifPresent(key -> printLine("copy the cluster's master key to " + key + ", mode 0600"));
    printLine("joined " + server.cluster() + " as " + server.name());
    server.advertised().ifPresent(address -> printLine("advertised address: " + address));
    printLine(
        "start the server with: "
            + ShellCommand.of(
                "%s server %s --config %s",
                context().command(), server.role().label(), server.config()));
  }

  /// Tells the user if commands will not use a new identity's cluster by default.
  static void printOtherDefault(Terminal terminal, RegisteredIdentity identity) {
    identity
        .otherDefault()
        .ifPresent(other ->
            terminal.line(
                ("the default cluster is still %s; pass --cluster %s, or change \"default\""
                        + " in %s")
                    .formatted(other, identity.cluster(), identity.configFile())));
  }

  static void printUser(CommandContext context, RegisteredIdentity identity, Role role) {
    Terminal terminal = context.terminal();
    printOtherDefault(terminal, identity);
    terminal.line("joined " + identity.cluster() + " as " + identity.name());
    terminal.line("configuration file: " + identity.configFile().toAbsolutePath());
    ShellCommand command = ShellCommand.of("%s", context.command());
    if (!isDefault(context, identity)) {
      command = ShellCommand.of("%s -C %s --as %s", command, identity.cluster(), identity.name());
      terminal.line("commands here use another cluster or identity unless you select this one");
    }
    if (role == Role.GATEWAY) {
      terminal.line("start the gateway with: " + command + " s3 serve");
      return;
    }
    terminal.line("next, keep a local folder in sync with a directory that is shared with you:");
    terminal.line("  " + command + " sync add ~/FOLDER /NAMESPACE/PATH");
  }

  private static boolean isDefault(CommandContext context, RegisteredIdentity identity) {
    try {
      Profile selected = new Connections(context).select(Optional.empty());
      return selected.name().equals(identity.cluster())
          && context
              .variable("SKERRY_AS")
              .or(selected::identity)
              .orElse("")
              .equals(identity.name());
    } catch (CommandException | ConfigurationException e) {
      return false;
    }
  }
}
