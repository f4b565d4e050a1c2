package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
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
  private static final int MODE = 0777;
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
    int requestedMode = mode.map(text -> ModeChange.parse(text).apply(MODE, true)).orElse(MODE);
    Action create = (files, path) -> create(files, path, requestedMode, umask);
    return connect(paths, List.of(), (files, operands) -> runAll(files, operands, create));
  }

  private void create(FileSystem files, RemotePath operand, int requestedMode, int umask)
      throws IOException {
    try {
      createLast(files, Operands.resolveEntry(files, operand), requestedMode, umask);
    } catch (SkerryException e) {
      if (!parents || e.errorCode() != ErrorCode.NOT_FOUND || operand.isRoot()) {
        throw e;
      }
      create(files, operand.parent(), MODE, UMASK);
      createLast(files, Operands.resolveEntry(files, operand), requestedMode, umask);
    }
  }

  private void createLast(FileSystem files, RemotePath path, int requestedMode, int umask)
      throws IOException {
    if (path.names().size() < 2) {
      if (parents && files.exists(path.path())) {
        return;
      }
      throw CommandException.of(
          path + ": top-level directories are namespaces; use: skerry namespace create NAME");
    }
    try {
      files.createDirectory(path.path(), requestedMode, umask);
    } catch (SkerryException e) {
      if (!parents
          || e.errorCode() == ErrorCode.NOT_FOUND
          || e.errorCode() == ErrorCode.UNAVAILABLE
          || Operands.find(files, path, LinkPolicy.FOLLOW)
              .filter(FileStatus::isDirectory)
              .isEmpty()) {
        throw e;
      }
    }
  }
}
