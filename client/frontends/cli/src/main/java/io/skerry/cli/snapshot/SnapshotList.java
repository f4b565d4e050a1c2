package io.skerry.cli.snapshot;

import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotStatus;
import io.skerry.proto.types.SnapshotSource;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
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
      terminal().json(snapshots.stream().map(SnapshotList::json).toList());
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

  static Map<String, Object> json(SnapshotStatus snapshot) {
    return Json.object(
        "namespace",
        snapshot.namespace(),
        "name",
        snapshot.name(),
        "path",
        snapshot.path(),
        "generation",
        snapshot.generation(),
        "created",
        snapshot.created().toString(),
        "creator",
        snapshot.creator(),
        "schedule",
        snapshot.schedule(),
        "lockedUntil",
        snapshot.lockedUntil().map(Instant::toString));
  }
}
