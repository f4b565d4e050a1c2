package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UpgradeStatus;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shows the status of a rolling upgrade, or finalizes it.
@Command(
    name = "upgrade",
    header = "Show the version of each server, or finalize an upgrade.",
    description = {
      "Upgrade servers one at a time. You can roll back until the upgrade is finalized.",
      "Finalizing enables the new version's features and locks out older versions."
    },
    footer = {"  skerry upgrade", "  skerry --as admin upgrade --finalize"})
public final class UpgradeCommand extends AdminCommand {
  @Option(names = "--finalize", description = "Raise the cluster's format level. Cannot be undone.")
  private boolean finalizeUpgrade;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    print(finalizeUpgrade ? cluster.finalizeUpgrade() : cluster.upgradeStatus());
  }

  private void print(UpgradeStatus status) {
    if (json) {
      terminal().json(status);
      return;
    }
    Table table = new Table("SERVER", "VERSION", "SUPPORTS");
    status
        .supported()
        .forEach((server, level) ->
            table.row(
                server,
                status.versions().getOrDefault(server, "-"),
                level == 0 ? "no response" : "level " + level));
    table.print(terminal());
    printLine("The cluster has format level " + status.formatLevel() + ". " + nextStep(status));
  }

  private static String nextStep(UpgradeStatus status) {
    if (status.newestLevel() == status.formatLevel()) {
      return "Nothing to finalize.";
    }
    return status.outdatedServers().isEmpty()
        ? "All servers support a newer level; run: skerry --as admin upgrade --finalize"
        : "Before finalizing, upgrade, start or remove: "
            + String.join(", ", status.outdatedServers());
  }
}
