package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Parameters;

/// Base class of the commands that make a metadata server a voter or a learner.
abstract class NodeVote implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "Name of the metadata server.")
  private String name = "";

  private final CommandContext context;
  private final boolean voter;

  NodeVote(CommandContext context, boolean voter) {
    this.context = context;
    this.voter = voter;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.setNodeVote(name, voter);
          context
              .terminal()
              .line(
                  name
                      + (voter ? " becomes a voter once it has caught up" : " is now a learner")
                      + "; see: skerry node list");
        });
  }
}
