package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Puts a storage node into maintenance mode.
@Command(
    name = "maintenance",
    header = "Put a storage node into maintenance mode.",
    description =
        "For DURATION, the node can be offline without its data being re-replicated. Files remain"
            + " readable and writable, and the node catches up when it returns. Fails if any chunk"
            + " would be missing more than this node's replica.",
    footer = {
      "  skerry --as admin node maintenance s4 2h   run before stopping the node",
      "  skerry --as admin node resume s4           end maintenance early"
    })
public final class NodeMaintenance extends AdminCommand {
  @Parameters(index = "0", paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "DURATION",
      description = "Length of the maintenance window, such as 30m or 2h (maximum: 7d).")
  private String duration = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.startNodeMaintenance(name, Quantity.parseDuration(duration));
    printLine(name + " is in maintenance for " + duration);
  }
}
