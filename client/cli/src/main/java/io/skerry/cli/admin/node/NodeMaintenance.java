package io.skerry.cli.admin.node;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Quantity;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Lets a storage node be away for work on its machine.
@Command(
    name = "maintenance",
    header = "Let a storage node be away for a while.",
    description =
        "For work on its machine: until the time is over its copies are not made on other nodes."
            + " Files are read and written all the same; what it missed it fetches when it is back."
            + " Refused if a chunk would miss more than the copy that it has.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin node maintenance s4 2h   then stop it",
      "  skerry --as admin node resume s4           it is back, or the time is too long"
    })
public final class NodeMaintenance implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NODE", description = "Name of the storage node.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "TIME", description = "Like 30m or 2h, at most 7d.")
  private String time = "";

  private final CommandContext shell;

  public NodeMaintenance(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.maintainNode(name, Quantity.duration(time));
          shell.terminal().line(name + " may be away for " + time);
        });
  }
}
