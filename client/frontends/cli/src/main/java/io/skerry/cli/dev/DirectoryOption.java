package io.skerry.cli.dev;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalLayout;
import io.skerry.localcluster.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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

  /// Like [#cluster], for a command that creates or starts the cluster. If the directory is named
  /// `.skerry`, the user's other commands then discover it.
  public static LocalCluster clusterToStart(CommandContext context, Optional<String> directory)
      throws IOException {
    Path dir = cluster(context, directory).layout().dir();
    if (!Files.exists(dir.resolve(LocalClusterFile.FILE))) {
      requireNotSynchronized(dir);
    }
    if (dir.endsWith(LocalClusterFile.DIR)) {
      if (!Files.exists(dir)) {
        NodeFiles.createPrivateDir(dir);
      }
      trust(context, dir);
    }
    return cluster(context, directory);
  }

  /// Returns the cluster that `--dir`, `SKERRY_DIR` or the working directory selects. It may not
  /// exist yet.
  ///
  /// @throws CommandException if the working directory has a cluster that is not trusted
  static LocalCluster cluster(CommandContext context, Optional<String> directory) {
    Path dir =
        directory
            .or(() -> context.variable("SKERRY_DIR"))
            .map(context::normalizedPath)
            .orElseGet(() -> discover(context));
    return new LocalCluster(
        new LocalClusterFile(dir).isTrusted(context.processEnvironment())
            ? new LocalLayout(dir, () -> trust(context, dir))
            : new LocalLayout(dir));
  }

  private static Path discover(CommandContext context) {
    LocalClusterFile here = new LocalClusterFile(context.directory().resolve(LocalClusterFile.DIR));
    if (Files.exists(here.dir(), LinkOption.NOFOLLOW_LINKS)
        && !here.isTrusted(context.processEnvironment())) {
      throw CommandException.of(here.untrustedReason());
    }
    return LocalClusterFile.of(context.processEnvironment()).orElse(here).dir();
  }

  private static void requireNotSynchronized(Path dir) {
    for (Path at = ProtectedPaths.realPath(dir); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve(TrustStore.FOLDER_ID))) {
        throw CommandException.of(
            dir
                + " is in the synchronized folder "
                + at
                + ", which would upload the cluster's keys;"
                + " choose another directory with SKERRY_DIR");
      }
    }
  }

  private static void trust(CommandContext context, Path dir) {
    try {
      new LocalClusterFile(dir).trust(context.processEnvironment());
    } catch (IOException e) {
      context
          .terminal()
          .error(
              "warning: commands will find "
                  + dir
                  + " only through SKERRY_DIR: "
                  + FailureReason.describe(e));
    }
  }
}
