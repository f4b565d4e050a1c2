package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.GatewayProcess;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.ServerProcess;
import io.skerry.localcluster.StandaloneProcess;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Stops all local servers without deleting their data.
@Command(
    name = "stop",
    header = "Stop the local cluster and keep its data.",
    footer = "  skerry dev stop")
public final class DevStop extends Subcommand {
  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(context());
    new StandaloneProcess(cluster.layout()).awaitInitialized();
    cluster.layout().readOrFail();
    cluster.withLock(() -> {
      List<ServerProcess> processes = cluster.processes();
      long alive = processes.stream().flatMap(it -> it.pidFile().pid().stream()).distinct().count();
      new GatewayProcess(cluster.layout()).stop();
      List<String> killed = ClusterStop.stop(processes);
      new RelayController(cluster).stop();
      String forced = killed.isEmpty() ? "" : "; killed after timeout: " + String.join(" ", killed);
      printLine("stopped " + alive + (alive == 1 ? " server" : " servers") + forced);
    });
    return ExitCode.DONE;
  }
}
