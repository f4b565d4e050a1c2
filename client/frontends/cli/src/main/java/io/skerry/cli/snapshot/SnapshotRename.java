package io.skerry.cli.snapshot;

import io.skerry.cli.shell.RawArguments;
import io.skerry.client.FileSystem;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Renames a snapshot.
@Command(
    name = "rename",
    header = "Rename a snapshot.",
    description = {"A renamed scheduled snapshot is kept until you delete it."},
    footer = {"  skerry snapshot rename demo before-upgrade release-1"})
public final class SnapshotRename extends SnapshotSubcommand {

  private record Result(String namespace, String name) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the snapshot.")
  private String name = "";

  @Parameters(index = "2", paramLabel = "NEW_NAME", description = "Its new name.")
  private String newName = "";

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    RawArguments.requireUtf8(newName);
    files.snapshots().rename(namespace, name, newName);
    if (json) {
      terminal().json(new Result(namespace, newName));
    } else {
      printLine("renamed snapshot " + name + " of /" + namespace + " to " + newName);
    }
  }
}
