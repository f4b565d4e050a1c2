package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Moves all data off a storage node.
@Command(
    name = "drain",
    header = "Move all data off a storage node.",
    description =
        "The node keeps serving requests while it drains; skerry health shows the progress. Once"
            + " drained, it can be removed.",
    footer = {"  skerry --as admin node drain s4", "  skerry explain s4"})
public final class NodeDrain extends AdminCommand {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    int groups = cluster.drainNode(name);
    printLine(
        "draining "
            + name
            + ", a member of "
            + groups
            + " placement groups; see: "
            + ShellCommand.of("skerry explain %s", name));
  }
}
