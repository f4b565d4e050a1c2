package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.permission.ModeChange;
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
    Optional<ModeChange> change = mode.map(ModeChange::parse);
    Action create = (files, path) -> create(files, path, change);
    return connect(paths, List.of(), (files, operands) -> runAll(files, operands, create));
  }

  private void create(FileSystem files, RemotePath operand, Optional<ModeChange> change)
      throws IOException {
    try {
      createLast(files, Operands.resolveEntry(files, operand), change);
    } catch (SkerryException e) {
      if (!parents || e.errorCode() != ErrorCode.NOT_FOUND || operand.isRoot()) {
        throw e;
      }
      create(files, operand.parent(), Optional.empty());
      createLast(files, Operands.resolveEntry(files, operand), change);
    }
  }

  private void createLast(FileSystem files, RemotePath path, Optional<ModeChange> change)
      throws IOException {
    if (path.names().size() < 2) {
      if (parents && files.exists(path.path())) {
        return;
      }
      throw CommandException.of(
          path + ": top-level directories are namespaces; use: skerry namespace create NAME");
    }
    try {
      if (change.isPresent()) {
        createWithMode(files, path.path(), change.get());
      } else {
        files.createDirectory(path.path(), MODE, UMASK);
      }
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

  /// As in coreutils, the bits that the mode mentions override a default ACL and inherited setgid.
  private static void createWithMode(FileSystem files, String path, ModeChange change)
      throws IOException {
    int created = files.createDirectory(path, change.apply(MODE, true)).mode();
    int wanted = (created | change.apply(0, true)) & change.apply(07777, true);
    if (wanted != created) {
      files.setMode(path, wanted);
    }
  }
}
