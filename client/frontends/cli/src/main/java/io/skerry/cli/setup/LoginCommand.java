package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.RaftRole;
import io.skerry.provision.join.ConsoleLogin;
import io.skerry.provision.join.TokenJoin;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Joins a cluster with a code that the user confirms in the shared console.
@Command(
    name = "login",
    header = "Connect this device by signing in to the shared console.",
    description =
        "Shows a code to enter in any browser in which you are signed in, and then adds"
            + " your identity"
            + " to your configuration file. The console's account page shows the exact command.",
    footer = {"  skerry login https://files.example.org"})
public final class LoginCommand extends Subcommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "URL", description = "URL of the shared console.")
  private String url = "";

  @Option(
      names = "--fingerprint",
      paramLabel = "SHA256",
      description = "Trust only the console certificate with this hash, such as a self-signed one.")
  private Optional<String> fingerprint = Optional.empty();

  @Override
  public Integer call() throws IOException {
    String token;
    try (ConsoleLogin login = connect()) {
      var _ = login.poll();
      printLine("Open " + login.page() + " and enter the code " + login.code());
      terminal().flush();
      token = login.await(TIMEOUT);
    }
    var ports = new TokenJoin.Ports(Optional.empty(), Optional.empty(), Optional.empty());
    var none =
        new TokenJoin.ServerOptions(
            Optional.empty(), Optional.empty(), ports, Optional.empty(), RaftRole.VOTER);
    if (!(TokenJoin.join(context().processEnvironment(), token, none, JOIN_TIMEOUT)
        instanceof TokenJoin.User user)) {
      throw CommandException.of("the console sent a token that is not for a user");
    }
    JoinCommand.printUser(context(), user.identity(), user.role());
    return ExitCode.DONE;
  }

  private ConsoleLogin connect() {
    try {
      return new ConsoleLogin(url, fingerprint);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }
}
