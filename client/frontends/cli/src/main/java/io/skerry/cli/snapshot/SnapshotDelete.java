package io.skerry.cli.snapshot;

import io.skerry.client.FileSystem;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Deletes a snapshot.
@Command(
    name = "delete",
    header = "Delete a snapshot.",
    description = {"Cannot be undone. Its space is reclaimed in the background."},
    footer = {"  skerry snapshot delete demo before-upgrade"})
public final class SnapshotDelete extends SnapshotSubcommand {

  private record Result(String namespace, String name) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the snapshot.")
  private String name = "";

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    files.snapshots().delete(namespace, name);
    if (json) {
      terminal().json(new Result(namespace, name));
    } else {
      printLine("deleted snapshot " + name + " of /" + namespace);
    }
  }
}
