package io.skerry.cli.snapshot;

import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotStatus;
import io.skerry.proto.types.SnapshotSource;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the snapshots of a namespace.
@Command(
    name = "list",
    header = "List snapshots, oldest first, and the space that history uses.",
    footer = {"  skerry snapshot list demo", "  skerry snapshot list --json demo"})
public final class SnapshotList extends SnapshotSubcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    List<SnapshotStatus> snapshots = files.snapshots().list(namespace);
    if (json) {
      terminal().json(snapshots);
      return;
    }
    Table table = new Table("NAME", "CREATED", "BY", "LOCKED UNTIL");
    for (SnapshotStatus snapshot : snapshots) {
      table.row(
          snapshot.name(),
          snapshot.created().truncatedTo(ChronoUnit.SECONDS),
          snapshot
              .schedule()
              .map(it -> it == SnapshotSource.MIRROR ? it.label() : it + " schedule")
              .orElse(snapshot.creator()),
          snapshot.lockedUntil().map(Instant::toString).orElse("-"));
    }
    table.print(terminal());
    printLine("history size: " + Quantity.formatBytes(files.space(namespace).historyBytes()));
  }
}
