package io.skerry.cli.file;

import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileVersions;
import io.skerry.client.VersionStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the versions of a file.
@Command(
    name = "list",
    header = "List the versions of a file, newest first.",
    description = "Shows who wrote each content and when. The first is the current one, if any.",
    footer = {
      "  skerry version list /demo/notes.txt",
      "  skerry version list --json /demo/deleted.txt"
    })
public final class VersionList extends VersionSubcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  void run(FileVersions versions, String path) throws IOException {
    List<VersionStatus> history = versions.list(path);
    if (json) {
      terminal().json(history.stream().map(VersionList::json).toList());
      return;
    }
    Table table = new Table("ID", "TIME", "AUTHOR", "SIZE", "");
    for (VersionStatus version : history) {
      table.row(
          version.id(),
          TrashList.TIME.format(version.time()),
          version.author(),
          Quantity.formatBytes(version.size()),
          version.current() ? "(current)" : "");
    }
    table.print(terminal());
  }

  private static Map<String, Object> json(VersionStatus version) {
    return Json.object(
        "id", version.id(),
        "time", version.time().toString(),
        "author", version.author(),
        "size", version.size(),
        "current", version.current());
  }
}
