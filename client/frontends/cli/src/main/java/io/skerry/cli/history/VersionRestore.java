package io.skerry.cli.history;

import io.skerry.client.FileVersions;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Restores a version of a file.
@Command(
    name = "restore",
    header = "Make an earlier version the current content.",
    description = {
      "The replaced content becomes a version. Permissions stay as they last were, and",
      "missing directories are created with mode 700."
    },
    footer = "  skerry version restore /demo/notes.txt 17-2")
public final class VersionRestore extends VersionSubcommand {

  private record Result(String path, String id, String restored) {}

  @Option(names = "--json", description = "Print a JSON object with the new ID.")
  private boolean json;

  @Parameters(index = "1", paramLabel = "ID", description = "An ID from: skerry version list.")
  private String id = "";

  @Override
  void run(FileVersions versions, String path) throws IOException {
    String created = versions.restore(path, id).versionId();
    if (json) {
      terminal().json(new Result(path, created, id));
    } else {
      printLine(path + ": restored " + id + " as " + created);
    }
  }
}
