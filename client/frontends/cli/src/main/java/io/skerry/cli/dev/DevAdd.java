package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalPlan;
import io.skerry.localcluster.ServerProcess;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Adds a server to the running local cluster.
@Command(
    name = "add",
    header = "Add a server to the running local cluster.",
    footer = {
      "  skerry dev add storage",
      "  skerry dev add storage --site b",
      "  skerry dev add metadata"
    })
public final class DevAdd extends Subcommand {
  @Parameters(paramLabel = "ROLE", description = "metadata, storage or worker.")
  private String role = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    ServerRole serverRole = ServerRole.of(role);
    LocalCluster cluster = directory.cluster(context());
    if (cluster.processes(ServerRole.METADATA).stream().noneMatch(ServerProcess::isAlive)) {
      throw CommandException.of("the cluster is not running; start it with: skerry dev start");
    }
    int count = cluster.processes(serverRole).size();
    String site = context().globals().site().orElse(LocalPlan.site(0));
    new ClusterStart(cluster, new ShellLauncher(context()))
        .add(LocalPlan.node(serverRole, count, site));
    return ExitCode.DONE;
  }
}
