package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.StandaloneProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Stops all servers and deletes the local cluster.
@Command(
    name = "wipe",
    header = "Stop the local cluster and delete all its data.",
    footerHeading = "%nExamples:%n",
    footer = "  skerry dev wipe")
public final class DevWipe implements Callable<Integer> {
  @Mixin private final DirectoryOption directory = new DirectoryOption();

  private final CommandContext context;

  public DevWipe(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(context);
    Path dir = cluster.layout().dir();
    if (!Files.isDirectory(dir)) {
      context.terminal().line("no cluster in " + dir);
      return ExitCode.DONE;
    }
    cluster.withLock(
        () -> {
          StandaloneProcess standalone = new StandaloneProcess(cluster.layout());
          standalone.awaitInitialized();
          if (cluster.exists()) {
            ClusterStop.stop(cluster.processes());
            new RelayController(cluster).stop();
          }
          cluster.layout().delete();
          standalone.deleteFiles();
        });
    Files.deleteIfExists(dir.resolve("lock"));
    try (var remaining = Files.newDirectoryStream(dir)) {
      if (!remaining.iterator().hasNext()) {
        Files.delete(dir);
      }
    }
    context.terminal().line("wiped " + dir);
    return ExitCode.DONE;
  }
}
