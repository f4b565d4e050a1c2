package io.skerry.cli.history;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileSystem;
import io.skerry.client.TrashedFile;
import java.io.IOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists trash entries.
@Command(
    name = "list",
    header = "List restorable files, most recently deleted first.",
    footer = {
      "  skerry trash list /demo",
      "  skerry trash list /demo/photos -n 1000",
      "  skerry trash list --json /demo"
    })
public final class TrashList extends PathCommand {
  private static final int ROWS_PER_BATCH = 10_000;
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

  @Option(
      names = "-n",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum number of entries per PATH (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "List entries deleted at or below these paths.")
  private List<String> paths = List.of();

  private final Table table = new Table("ID", "REMOVED", "BY", "SIZE", "PATH");
  private long rows;
  private boolean truncated;

  @Override
  public Integer call() {
    int exitCode = withJsonArray(json, () -> forEachDeleted(paths, List.of(), this::list));
    if (rows > 0) {
      table.print(terminal());
    }
    if (truncated) {
      terminal().error("output truncated; use -n to show more entries");
    }
    return exitCode;
  }

  private void list(FileSystem files, RemotePath path) throws IOException {
    int listed = 0;
    for (TrashedFile file : files.trash().list(path.path())) {
      if (listed++ == limit) {
        truncated = true;
        return;
      }
      if (json) {
        printJson(file);
      } else {
        addRow(file);
      }
      if (!canPrint()) {
        return;
      }
    }
  }

  private void addRow(TrashedFile file) {
    boolean directory = file.status().isDirectory();
    table.row(
        file.id(),
        TIME.format(file.removedAt()),
        file.removedBy(),
        directory ? "-" : Quantity.formatBytes(file.status().size()),
        file.path() + (directory ? "/" : ""));
    if (++rows % ROWS_PER_BATCH == 0) {
      table.print(terminal());
    }
  }
}
