package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Cancels the drain or maintenance of a storage node.
@Command(
    name = "resume",
    header = "Cancel the drain or maintenance of a storage node.",
    description = "Data that has already moved stays on its new nodes.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node resume s4"})
public final class NodeResume implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  private final CommandContext context;

  public NodeResume(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.resumeNode(name);
          context.terminal().line(name + " is back in service");
        });
  }
}
