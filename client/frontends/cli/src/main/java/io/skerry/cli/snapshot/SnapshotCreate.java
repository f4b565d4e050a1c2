package io.skerry.cli.snapshot;

import io.skerry.cli.shell.RawArguments;
import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotStatus;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Takes a snapshot.
@Command(
    name = "create",
    header = "Take a snapshot of a namespace.",
    description = {"Includes all data that clients have closed or synced. No data is copied."},
    footer = {"  skerry snapshot create demo before-upgrade"})
public final class SnapshotCreate extends SnapshotSubcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the snapshot.")
  private String name = "";

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    RawArguments.requireUtf8(name);
    SnapshotStatus snapshot = files.snapshots().create(namespace, name);
    if (json) {
      terminal().json(snapshot);
    } else {
      printLine("created snapshot " + snapshot.path());
    }
  }
}
