package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.GatewayProcess;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.StandaloneProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Stops all servers and deletes the local cluster.
@Command(
    name = "wipe",
    header = "Stop the local cluster and delete all its data.",
    description = "Refuses a server that dev start, quickstart or a rehearsal did not create.",
    footer = "  skerry dev wipe")
public final class DevWipe extends Subcommand {
  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(context());
    Path dir = cluster.layout().dir();
    if (!Files.isDirectory(dir)) {
      printLine("no cluster in " + dir);
      return ExitCode.DONE;
    }
    boolean found = cluster.layout().isInUse();
    cluster.withLock(() -> {
      StandaloneProcess standalone = new StandaloneProcess(cluster.layout());
      standalone.awaitInitialized();
      cluster.layout().requireDisposable();
      new GatewayProcess(cluster.layout()).stop();
      if (cluster.exists()) {
        ClusterStop.stop(cluster.processes());
        new RelayController(cluster).stop();
      }
      cluster.layout().delete();
      standalone.files().delete();
    });
    Path lock = dir.resolve("lock");
    if (found || Files.size(lock) == 0) { // Otherwise it is a file of the user's.
      Files.deleteIfExists(lock);
    }
    try (var remaining = Files.newDirectoryStream(dir)) {
      if (!remaining.iterator().hasNext()) {
        new LocalClusterFile(dir).distrust(context().processEnvironment());
        Files.delete(dir);
      }
    }
    printLine((found ? "wiped " : "no cluster in ") + dir);
    return ExitCode.DONE;
  }
}
