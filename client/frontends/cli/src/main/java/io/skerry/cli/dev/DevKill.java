package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.ServerProcess;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Kills local servers with SIGKILL.
@Command(
    name = "kill",
    header = "Kill servers immediately (SIGKILL).",
    description = "Returns when health reports the server as down, which takes about 10 seconds.",
    footer = {"  skerry dev kill leader", "  skerry dev kill leader:1", "  skerry dev kill all"})
public final class DevKill extends Subcommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(names = "--no-wait", description = "Do not wait until the cluster detects the failure.")
  private boolean noWait;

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
    List<ServerProcess> killed = Signals.send(context(), cluster, node, "KILL", "killed");
    new Deadline(TIMEOUT, "the exit of the killed servers")
        .await(() -> killed.stream().noneMatch(ServerProcess::isAlive), () -> {});
    if (!noWait && killed.size() == 1 && hasQuorum(cluster)) {
      awaitReportedDown(cluster, killed.getFirst().node());
    }
    return ExitCode.DONE;
  }

  private static boolean hasQuorum(LocalCluster cluster) {
    long running =
        cluster.processes(ServerRole.METADATA).stream()
            .filter(it -> it.state() == ServerProcess.State.RUNNING)
            .count();
    return 2 * running > cluster.metadataServers().size();
  }

  private void awaitReportedDown(LocalCluster cluster, LocalNode killed) {
    terminal().note("waiting until the cluster detects the failure (skip with --no-wait)");
    try (Skerry admin = cluster.admin(TIMEOUT)) {
      new Deadline(TIMEOUT, "failure detection")
          .await(() -> isReportedDown(admin.cluster(), killed.name()), () -> {});
    } catch (ProvisionException e) {
      terminal().note(String.valueOf(e.getMessage())); // the kill itself has succeeded
    }
  }

  private static boolean isReportedDown(ClusterAdmin cluster, String name) throws IOException {
    return cluster.describe().nodes().stream().noneMatch(it -> it.name().equals(name) && it.isUp());
  }
}
