package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Parameters;

/// Base class of the commands that make a metadata server a voter or a learner.
abstract class NodeVote extends AdminCommand {
  @Parameters(paramLabel = "NODE", description = "Name of the metadata server.")
  private String name = "";

  private final boolean voter;

  NodeVote(boolean voter) {
    this.voter = voter;
  }

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.setNodeVote(name, voter);
    printLine(
        name
            + (voter ? " becomes a voter once it has caught up" : " is now a learner")
            + "; see: skerry node list");
  }
}
