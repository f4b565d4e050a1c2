package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Moves all data off a storage node.
@Command(
    name = "drain",
    header = "Move all data off a storage node.",
    description =
        "The node keeps serving requests while it drains; skerry health shows the progress. Once"
            + " drained, it can be removed.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node drain s4", "  skerry explain s4"})
public final class NodeDrain implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  private final CommandContext context;

  public NodeDrain(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          int groups = cluster.drainNode(name);
          context
              .terminal()
              .line(
                  "draining "
                      + name
                      + ", a member of "
                      + groups
                      + " placement groups; see: skerry explain "
                      + name);
        });
  }
}
