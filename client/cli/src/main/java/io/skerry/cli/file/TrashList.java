package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileSystem;
import io.skerry.client.TrashedFile;
import java.io.IOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
  private static final DateTimeFormatter TIME =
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

  private final List<TrashedFile> found = new ArrayList<>();
  private boolean truncated;

  @Override
  public Integer call() {
    int exitCode = forEachPath(paths, this::list);
    if (json) {
      terminal().json(found.stream().map(TrashList::json).toList());
    } else if (!found.isEmpty()) {
      table().print(terminal());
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
      found.add(file);
    }
  }

  private Table table() {
    Table table = new Table("ID", "REMOVED", "BY", "SIZE", "PATH");
    for (TrashedFile file : found) {
      boolean directory = file.status().isDirectory();
      table.row(
          file.id(),
          TIME.format(file.removedAt()),
          file.removedBy(),
          directory ? "-" : Quantity.formatBytes(file.status().size()),
          file.path() + (directory ? "/" : ""));
    }
    return table;
  }

  private static Object json(TrashedFile file) {
    return Json.object(
        "id", file.id(),
        "path", file.path(),
        "type", file.status().type().name().toLowerCase(Locale.ROOT),
        "bytes", file.status().size(),
        "removed", file.removedAt().toString(),
        "removedBy", file.removedBy(),
        "parentExists", file.parentExists());
  }
}
