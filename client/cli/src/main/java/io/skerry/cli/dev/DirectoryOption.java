package io.skerry.cli.dev;

import io.skerry.cli.shell.Failure;
import io.skerry.cli.shell.Shell;
import io.skerry.client.config.LocalFile;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalLayout;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The option that all dev commands share.
public final class DirectoryOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Folder of the local cluster (default: $SKERRY_DIR, else .skerry).")
  private Optional<String> directory = Optional.empty();

  LocalCluster cluster(Shell shell) {
    return cluster(shell, directory);
  }

  Optional<String> given() {
    return directory;
  }

  /// The cluster that `--dir`, `SKERRY_DIR` or the current directory selects; it need not exist.
  public static LocalCluster cluster(Shell shell, Optional<String> directory) {
    Path folder =
        directory
            .map(shell::local)
            .or(() -> shell.variable("SKERRY_DIR").map(shell::local))
            .or(() -> LocalFile.of(shell.surroundings()).map(LocalFile::folder))
            .orElseGet(() -> here(shell));
    return new LocalCluster(new LocalLayout(folder));
  }

  private static Path here(Shell shell) {
    Path folder = shell.directory().resolve(LocalFile.FOLDER);
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)
        && !LocalFile.trusted(folder, shell.surroundings())) {
      throw Failure.of(folder + ": is somebody else's; if you trust him, name it by SKERRY_DIR");
    }
    return folder;
  }
}
