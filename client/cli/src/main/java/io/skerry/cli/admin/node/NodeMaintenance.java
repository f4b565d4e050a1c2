package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Quantity;
import java.io.IOException;
import java.util.concurrent.Callable;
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
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin node maintenance s4 2h   run before stopping the node",
      "  skerry --as admin node resume s4           end maintenance early"
    })
public final class NodeMaintenance implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "DURATION",
      description = "Length of the maintenance window, such as 30m or 2h (maximum: 7d).")
  private String duration = "";

  private final CommandContext context;

  public NodeMaintenance(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.startNodeMaintenance(name, Quantity.parseDuration(duration));
          context.terminal().line(name + " is in maintenance for " + duration);
        });
  }
}
