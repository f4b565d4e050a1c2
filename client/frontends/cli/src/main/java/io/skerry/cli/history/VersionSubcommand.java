package io.skerry.cli.history;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.client.FileSystem;
import io.skerry.client.FileVersions;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Parameters;

/// A command on the history of one path. The path is never a pattern, because a deleted file could
/// not be told from one.
abstract class VersionSubcommand extends PathCommand {
  @Parameters(index = "0", paramLabel = "PATH", description = "An existing or deleted path.")
  private String operand = "";

  @Override
  public Integer call() {
    return connect(
        List.of(operand), List.of(), (files, paths) -> runWithHint(files, paths.getFirst()));
  }

  private void runWithHint(FileSystem files, RemotePath path) throws IOException {
    try {
      execute(files, path);
    } catch (SkerryException e) {
      if (path.names().size() < 2 || e.errorCode() != ErrorCode.NOT_FOUND || isKnown(files, path)) {
        throw e;
      }
      String hint =
          "; to find deleted and renamed files, run "
              + ShellCommand.of("skerry version list %s", path.parent());
      throw e.withSuffix(hint);
    }
  }

  void execute(FileSystem files, RemotePath path) throws IOException {
    run(files.versions(), Operands.resolve(files, path).path());
  }

  abstract void run(FileVersions versions, String path) throws IOException;

  /// Returns whether the path has a file or a history, so that something else was not found.
  private static boolean isKnown(FileSystem files, RemotePath path) throws IOException {
    try {
      var _ = files.versions().list(path.path());
      return true;
    } catch (SkerryException e) {
      return e.errorCode() != ErrorCode.NOT_FOUND;
    }
  }
}
