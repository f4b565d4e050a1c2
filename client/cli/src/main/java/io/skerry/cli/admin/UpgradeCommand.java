package io.skerry.cli.admin;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.UpgradeStatus;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shows how far an upgrade is, or ends it.
@Command(
    name = "upgrade",
    header = "Show how far an upgrade is, or finalize it.",
    description = {
      "Servers are upgraded one after the other, and can go back, until it is finalized.",
      "Then what the new version brings can be used, and older ones are kept out."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry upgrade", "  skerry --as admin upgrade --finalize"})
public final class UpgradeCommand implements Callable<Integer> {
  @Option(names = "--finalize", description = "Raise the cluster's format level, for good.")
  private boolean raise;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final CommandContext shell;

  public UpgradeCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell, cluster -> print(raise ? cluster.finalizeUpgrade() : cluster.upgrade()));
  }

  private void print(UpgradeStatus status) {
    Terminal terminal = shell.terminal();
    if (json) {
      terminal.line(
          Json.text(
              Json.object("formatLevel", status.formatLevel(), "supported", status.supported())));
      return;
    }
    Table table = new Table("SERVER", "SUPPORTS");
    status
        .supported()
        .forEach((server, level) -> table.row(server, level == 0 ? "no answer" : "level " + level));
    table.print(terminal);
    terminal.line("The cluster has format level " + status.formatLevel() + ". " + next(status));
  }

  private static String next(UpgradeStatus status) {
    if (status.newest() == status.formatLevel()) {
      return "Nothing is to be finalized.";
    }
    return status.behind().isEmpty()
        ? "All support more: skerry --as admin upgrade --finalize"
        : "Upgrade, start or remove: " + String.join(", ", status.behind());
  }
}
