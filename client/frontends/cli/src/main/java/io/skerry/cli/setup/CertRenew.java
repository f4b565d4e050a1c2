package io.skerry.cli.setup;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.config.ClientConfig;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/// Renews the caller's own certificate.
@Command(
    name = "renew",
    header = "Renew your certificate if it is at least a week old.",
    footer = {"  skerry cert renew", "  skerry --as oncall cert renew"})
final class CertRenew extends Subcommand {
  @Override
  public Integer call() throws IOException {
    ClientConfig config = new Connections(context()).configFor(List.of());
    if (config.login().isPresent()) {
      throw CommandException.of("an access token cannot be renewed; create a new one");
    }
    printLine(
        IdentityRenewer.renewIfDue(config)
            ? "certificate renewed for 90 days"
            : "the certificate is less than a week old; nothing to do");
    return ExitCode.DONE;
  }
}
