package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the cluster's servers.
@Command(
    name = "list",
    header = "List the servers of the cluster.",
    footer = {"  skerry node list", "  skerry node list --json"})
public final class NodeList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  /// Sorts shorter names first, so that s9 precedes s10.
  private static final Comparator<ClusterDescription.Node> ORDER =
      Comparator.comparing(ClusterDescription.Node::role)
          .thenComparingInt(node -> node.name().length())
          .thenComparing(ClusterDescription.Node::name);

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Table table =
        new Table("NODE", "ROLE", "SITE", "RACK", "ADDRESS", "STATE", "SIZE", "FREE", "USE%");
    List<ClusterDescription.Node> nodes =
        cluster.describe().nodes().stream().sorted(ORDER).toList();
    for (ClusterDescription.Node node : nodes) {
      table.row(
          node.name(),
          node.role(),
          orDash(node.site()),
          orDash(node.rack()),
          orDash(node.address()),
          node.displayState(),
          formatSize(node.capacityBytes()),
          formatSize(node.freeBytes()),
          node.usedPercent().isEmpty() ? "-" : node.usedPercent().getAsInt() + "%");
    }
    if (json) {
      terminal().json(nodes);
    } else {
      table.print(terminal());
    }
  }

  static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  static String formatSize(long bytes) {
    return bytes == 0 ? "-" : Quantity.formatBytes(bytes);
  }
}
