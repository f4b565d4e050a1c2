package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Cancels the drain or maintenance of a storage node.
@Command(
    name = "resume",
    header = "Cancel the drain or maintenance of a storage node.",
    description = "Data that has already moved stays on its new nodes.",
    footer = {"  skerry --as admin node resume s4"})
public final class NodeResume extends AdminCommand {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.resumeNode(name);
    printLine(name + " is back in service");
  }
}
