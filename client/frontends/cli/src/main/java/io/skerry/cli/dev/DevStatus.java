package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.LocalCluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows the servers of the local cluster.
@Command(
    name = "status",
    header = "Show the servers of the local cluster.",
    footer = {"  skerry dev status", "  skerry dev status --json"})
public final class DevStatus extends Subcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() {
    LocalCluster cluster = directory.cluster(context());
    cluster.layout().readOrFail();
    StatusText status = new StatusText(cluster);
    if (json) {
      terminal().json(status.json());
    } else {
      status.print(terminal());
    }
    return ExitCode.DONE;
  }
}
