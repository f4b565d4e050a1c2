package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one server.
@Command(
    name = "show",
    header = "Show the location, state and capacity of a server.",
    footer = {"  skerry node show s1", "  skerry node show s1 --json"})
public final class NodeShow extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the server.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    ClusterDescription.Node node =
        cluster.describe().nodes().stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst()
            .orElseThrow(
                () -> CommandException.of(name + ": no such server; see: skerry node list"));
    if (json) {
      terminal().json(NodeList.json(node));
      return;
    }
    new Table("node:", node.name())
        .row("role:", node.role())
        .row("site:", NodeList.orDash(node.site()))
        .row("rack:", NodeList.orDash(node.rack()))
        .row("address:", NodeList.orDash(node.address()))
        .row("state:", node.displayState())
        .row("size:", NodeList.formatSize(node.capacityBytes()))
        .row("free:", NodeList.formatSize(node.freeBytes()))
        .print(terminal());
  }
}
