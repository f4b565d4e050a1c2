package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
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
      description = "Delete permanently, even if the namespace has a trash.")
  private boolean skipTrash;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories to remove.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    if (emptyDirectories && skipTrash && !recursive) {
      throw CommandException.usage("rm: --skip-trash requires -r to remove a directory");
    }
    return forEachPath(paths, this::remove);
  }

  private void remove(FileSystem files, RemotePath path) throws IOException {
    if (path.names().size() < 2) {
      throw CommandException.of(path + ": refusing to remove a namespace; specify paths inside it");
    }
    try {
      FileStatus status = files.stat(path.path());
      if (status.isDirectory() && !recursive && !emptyDirectories) {
        throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, path.path());
      }
      if (status.isDirectory() && !recursive) {
        files.removeDirectory(path.path());
      } else if (skipTrash) {
        files.deleteTreePermanently(path.path());
      } else if (status.isDirectory()) {
        files.deleteTree(path.path());
      } else {
        files.delete(path.path());
      }
    } catch (SkerryException e) {
      if (!force || e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }
}
