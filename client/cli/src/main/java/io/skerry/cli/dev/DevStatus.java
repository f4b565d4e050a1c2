package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.localcluster.LocalCluster;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows the servers of the local cluster.
@Command(
    name = "status",
    header = "Show the servers of the local cluster.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry dev status", "  skerry dev status --json"})
public final class DevStatus implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  private final CommandContext context;

  public DevStatus(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    LocalCluster cluster = directory.cluster(context);
    cluster.layout().readOrFail();
    StatusText status = new StatusText(cluster);
    if (json) {
      context.terminal().line(Json.text(status.json()));
    } else {
      status.print(context.terminal());
    }
    return ExitCode.DONE;
  }
}
