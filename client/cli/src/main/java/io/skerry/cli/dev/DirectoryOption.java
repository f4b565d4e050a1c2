package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalLayout;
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

  /// Returns the cluster that `--dir`, `SKERRY_DIR` or the working directory selects. It may not
  /// exist yet.
  public static LocalCluster cluster(CommandContext context, Optional<String> directory) {
    Path dir =
        directory
            .map(context::normalizedPath)
            .or(() -> context.variable("SKERRY_DIR").map(context::normalizedPath))
            .or(() -> LocalClusterFile.of(context.processEnvironment()).map(LocalClusterFile::dir))
            .orElseGet(() -> inWorkingDirectory(context));
    return new LocalCluster(new LocalLayout(dir));
  }

  private static Path inWorkingDirectory(CommandContext context) {
    Path dir = context.directory().resolve(LocalClusterFile.DIR);
    if (Files.exists(dir, LinkOption.NOFOLLOW_LINKS)
        && !LocalClusterFile.isTrusted(dir, context.processEnvironment())) {
      throw CommandException.of(
          dir + ": owned by another user; if you trust it, select it explicitly with SKERRY_DIR");
    }
    return dir;
  }
}
