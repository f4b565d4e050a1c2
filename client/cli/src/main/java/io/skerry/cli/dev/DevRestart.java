package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.Relays;
import io.skerry.localcluster.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Restarts local servers, or starts them if they are stopped.
@Command(
    name = "restart",
    header = "Restart servers, or start them if they are stopped.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry dev restart s1", "  skerry dev restart leader", "  skerry dev restart all"})
public final class DevRestart implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "A node name, all, leader (of the root metadata group) or leader:N (of metadata group N).")
  private String node = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  private final CommandContext shell;

  public DevRestart(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(shell);
    cluster.layout().requireCompatible();
    List<ServerProcess> processes = cluster.selected(node);
    cluster.locked(
        () -> {
          ClusterStop.stop(processes);
          Relays relays = new Relays(cluster);
          if (relays.used()) {
            relays.start(new ShellLauncher(shell));
          }
          for (ServerProcess process : processes) {
            process.start(new ShellLauncher(shell));
            shell.terminal().line("restarted " + process.node().name());
          }
        });
    return ExitCode.DONE;
  }
}
