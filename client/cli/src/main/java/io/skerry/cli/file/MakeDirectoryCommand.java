package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates directories.
@Command(
    name = "mkdir",
    header = "Create directories.",
    footer = {"  skerry mkdir /demo/photos", "  skerry mkdir -p -m 750 /demo/photos/2026/summer"})
public final class MakeDirectoryCommand extends PathCommand {
  private static final int MODE = 0755;
  private static final int UMASK = 022;

  @Option(
      names = {"-p", "--parents"},
      description = "Create missing parents, and succeed if the directory exists.")
  private boolean parents;

  @Option(
      names = {"-m", "--mode"},
      paramLabel = "MODE",
      description = "Octal or symbolic mode (default: 755).")
  private Optional<String> mode = Optional.empty();

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Directories to create.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    // Without --mode, the conventional umask applies unless a default ACL overrides it.
    int umask = mode.isPresent() ? 0 : UMASK;
    int requestedMode =
        mode.map(text -> ModeChange.parse(text).apply(MODE, true)).orElse(MODE | UMASK);
    return forEachPath(paths, (files, path) -> create(files, path, requestedMode, umask));
  }

  private void create(FileSystem files, RemotePath path, int requestedMode, int umask)
      throws IOException {
    if (path.names().size() < 2) {
      if (parents && path.isNamespaceRoot()) {
        files.stat(path.path());
        return;
      }
      throw CommandException.of(
          path + ": top-level directories are namespaces; use: skerry namespace create NAME");
    }
    if (parents) {
      files.createDirectories(path.path(), requestedMode & ~umask);
    } else {
      files.createDirectory(path.path(), requestedMode, umask);
    }
  }
}
