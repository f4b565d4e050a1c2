package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.ServerProcess;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Restarts local servers, or starts them if they are stopped.
@Command(
    name = "restart",
    header = "Restart servers, or start them if they are stopped.",
    footer = {"  skerry dev restart s1", "  skerry dev restart leader", "  skerry dev restart all"})
public final class DevRestart extends Subcommand {
  @Parameters(
      paramLabel = "NODE",
      description =
          "A node name, all, leader (of the root metadata group) or leader:N (of metadata group"
              + " N).")
  private String node = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(context());
    cluster.layout().requireCompatible();
    List<ServerProcess> processes = cluster.select(node);
    cluster.withLock(() -> {
      ClusterStop.stop(processes);
      RelayController relays = new RelayController(cluster);
      if (relays.isEnabled()) {
        relays.start(new ShellLauncher(context()));
      }
      for (ServerProcess process : processes) {
        process.start(new ShellLauncher(context()));
        printLine("restarted " + process.node().name());
      }
    });
    return ExitCode.DONE;
  }
}
