package io.skerry.cli.snapshot;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Parameters;

/// A snapshot command, whose first argument is a namespace: `demo`, `/demo` or a `skerry://` URI.
abstract class SnapshotSubcommand extends Subcommand {
  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Name of the namespace.")
  private String operand = "";

  /// @param namespace the name without a slash
  abstract void run(FileSystem files, String namespace) throws IOException;

  @Override
  public Integer call() throws IOException {
    RemotePath path = parseNamespace(operand);
    return AdminRunner.run(
        context(), List.of(path), skerry -> run(skerry.files(), path.names().getFirst()));
  }

  static RemotePath parseNamespace(String operand) {
    RemotePath path =
        RemotePath.parse(
            operand.startsWith("/") || operand.contains("://") ? operand : '/' + operand);
    if (!path.isNamespaceRoot()) {
      throw CommandException.usage(
          path + ": not a namespace; a snapshot covers one whole namespace");
    }
    return path;
  }
}
