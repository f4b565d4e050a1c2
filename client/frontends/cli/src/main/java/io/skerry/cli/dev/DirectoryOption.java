package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.localcluster.LocalCluster;
import io.skerry.provision.local.LocalDirectories;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The `--dir` option of the `dev` commands.
public final class DirectoryOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the local cluster (default: $SKERRY_DIR, else .skerry).")
  private Optional<String> directory = Optional.empty();

  LocalCluster cluster(CommandContext context) {
    return cluster(context, directory);
  }

  Optional<String> value() {
    return directory;
  }

  /// Like [#cluster], for a command that creates or starts the cluster.
  public static LocalCluster clusterToStart(CommandContext context, Optional<String> directory)
      throws IOException {
    return new LocalCluster(directories(context).selectToStart(directory.map(context::localPath)));
  }

  static LocalCluster cluster(CommandContext context, Optional<String> directory) {
    return new LocalCluster(directories(context).select(directory.map(context::localPath)));
  }

  private static LocalDirectories directories(CommandContext context) {
    return new LocalDirectories(
        context.processEnvironment(), warning -> context.terminal().error("warning: " + warning));
  }
}
