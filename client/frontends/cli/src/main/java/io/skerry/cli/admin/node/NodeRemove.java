package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Permanently removes a server from the cluster.
@Command(
    name = "remove",
    header = "Permanently remove a server from the cluster.",
    description =
        "Drain a storage node first. If it has failed permanently, use --lost, which is rejected if"
            + " the node has the last replica of any chunk. A metadata server can be removed only"
            + " if the others keep a quorum; it leaves all metadata groups and then stops. Server"
            + " names cannot be reused.",
    footer = {
      "  skerry --as admin node remove s4",
      "  skerry --as admin node remove s4 --lost",
      "  skerry --as admin node remove m1"
    })
public final class NodeRemove extends AdminCommand {
  @Parameters(paramLabel = "NODE", description = "Name of the node.")
  private String name = "";

  @Option(
      names = "--lost",
      description = "Remove a node that is permanently down without draining it.")
  private boolean lost;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    cluster.removeNode(name, lost);

    printLine("removed " + name + "; stop its process if it is still running");
  }
}
