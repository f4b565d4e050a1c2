package io.skerry.cli.console;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.config.ClientConfig;
import io.skerry.console.http.Sessions;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints a link to the shared console for the caller.
@Command(
    name = "link",
    header = "Print a link that signs you in to the shared console.",
    description =
        "The link works once, within 10 minutes; a terminal shows it as a URL and a code. Revoking"
            + " this device also signs that browser out.",
    footer = {"  skerry console link", "  skerry --as admin console link"})
final class ConsoleLink extends Subcommand {

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Connections connections = new Connections(context());
    ClientConfig config = connections.configFor(List.of());
    PeerIdentity self = PeerIdentity.of(config.tls().chain().getFirst()).orElseThrow();
    try (Skerry skerry = connections.connect(config)) {
      ClusterAdmin cluster = skerry.cluster();
      if (cluster.credentials().consoleUrl().isEmpty()) {
        throw CommandException.of(
            "this cluster has no shared console; an administrator starts one with:"
                + " skerry console --shared");
      }
      String token =
          cluster.createJoinToken(self.role(), self.name(), "", "", Sessions.LOGIN_LIFETIME);
      String url = cluster.credentials().signInLink(token).orElseThrow();
      SignInOutput.print(terminal(), url, json);
    }
    return ExitCode.DONE;
  }
}
