package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.client.FileVersions;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Parameters;

/// A command on the history of one path. The path is never a pattern, because a deleted file could
/// not be told from one.
abstract class VersionSubcommand extends PathCommand {
  @Parameters(index = "0", paramLabel = "PATH", description = "An existing or deleted file.")
  private String operand = "";

  @Override
  public Integer call() {
    return connect(
        List.of(operand),
        List.of(),
        (files, paths) -> run(files.versions(), Operands.resolve(files, paths.getFirst()).path()));
  }

  abstract void run(FileVersions versions, String path) throws IOException;
}
