package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Removes files and directories.
@Command(
    name = "rm",
    header = "Remove files and directories.",
    footer = {
      "  skerry rm /demo/old.txt",
      "  skerry rm -r /demo/photos",
      "  skerry rm -f /demo/maybe",
      "  skerry rm --dry-run '/demo/logs/*.gz'",
      "  skerry rm -r --skip-trash /demo/scratch"
    })
public final class RemoveCommand extends PathCommand {
  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Remove directories and their contents recursively.")
  private boolean recursive;

  @Option(
      names = {"-f", "--force"},
      description = "Ignore nonexistent files.")
  private boolean force;

  @Option(
      names = {"-d", "--dir"},
      description = "Remove empty directories.")
  private boolean emptyDirectories;

  @Option(
      names = "--skip-trash",
      description =
          "Delete permanently: bypass the trash and delete all file versions. Snapshots keep"
              + " their copies.")
  private boolean skipTrash;

  @Option(names = "--dry-run", description = "Print the paths to remove, and remove nothing.")
  private boolean dryRun;

  @Parameters(paramLabel = "PATH", arity = "0..*", description = "Files or directories to remove.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    if (paths.isEmpty() && !force) {
      throw CommandException.usage("rm: missing PATH");
    }
    if (emptyDirectories && skipTrash && !recursive) {
      throw CommandException.usage("rm: --skip-trash requires -r to remove a directory");
    }
    return forEachMatch(
        paths.stream().filter(path -> !force || !path.isEmpty()).toList(), this::remove);
  }

  private void remove(FileSystem files, RemotePath operand) throws IOException {
    try {
      RemotePath path = Operands.resolveEntry(files, operand);
      if (path.endsWithDots()) {
        throw CommandException.of(operand + ": refusing to remove '.' or '..'");
      }
      if (path.names().size() < 2) {
        throw CommandException.of(
            path + ": refusing to remove a namespace; specify paths inside it");
      }
      FileStatus status = files.stat(path.path());
      if (path.trailingSlash() && !status.isDirectory()) {
        RemotePath target = Operands.resolve(files, path); // fails unless it leads to a directory
        throw CommandException.of(
            "%s/: is a symbolic link to %s; omit the slash to remove the link"
                .formatted(path, target));
      }
      delete(files, status);
    } catch (SkerryException e) {
      if (!force
          || (e.errorCode() != ErrorCode.NOT_FOUND && e.errorCode() != ErrorCode.NOT_A_DIRECTORY)) {
        throw e;
      }
    }
  }

  private void delete(FileSystem files, FileStatus status) throws IOException {
    String path = status.path();
    boolean mustBeEmpty = status.isDirectory() && !recursive;
    if (mustBeEmpty && !emptyDirectories) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, path);
    }
    if (dryRun) {
      if (mustBeEmpty && files.listNames(path).iterator().hasNext()) {
        throw SkerryException.of(ErrorCode.DIRECTORY_NOT_EMPTY, path);
      }
      printLine("would remove " + path);
    } else if (mustBeEmpty) {
      files.removeDirectory(path);
    } else if (skipTrash) {
      files.deleteTreePermanently(path);
    } else if (status.isDirectory()) {
      files.deleteTree(path);
    } else {
      files.delete(path);
    }
  }
}
