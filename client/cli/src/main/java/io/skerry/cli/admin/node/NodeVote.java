package io.skerry.cli.admin.node;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Parameters;

/// Base class of the commands that make a metadata server a voter or a learner.
abstract class NodeVote implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "Name of the metadata server.")
  private String name = "";

  private final CommandContext shell;
  private final boolean votes;

  NodeVote(CommandContext shell, boolean votes) {
    this.shell = shell;
    this.votes = votes;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.setNodeVote(name, votes);
          shell
              .terminal()
              .line(
                  name
                      + (votes
                          ? " becomes a voter once it has caught up"
                          : " is now a learner")
                      + "; see: skerry node list");
        });
  }
}
