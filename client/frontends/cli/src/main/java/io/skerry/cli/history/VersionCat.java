package io.skerry.cli.history;

import io.skerry.cli.file.CatCommand;
import io.skerry.client.FileVersions;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Writes a version of a file to standard output.
@Command(
    name = "cat",
    header = "Write a version of a file to standard output.",
    footer = "  skerry version cat /demo/notes.txt 17-2 > old-notes.txt")
public final class VersionCat extends VersionSubcommand {
  @Parameters(index = "1", paramLabel = "ID", description = "An ID from: skerry version list.")
  private String id = "";

  @Override
  void run(FileVersions versions, String path) throws IOException {
    CatCommand.writeAndClose(versions.open(path, id), terminal());
  }
}
