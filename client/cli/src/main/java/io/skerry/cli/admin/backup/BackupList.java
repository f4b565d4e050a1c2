package io.skerry.cli.admin.backup;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the backups for which data is retained.
@Command(
    name = "list",
    header = "List backups and the amount of deleted data retained for them.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup list", "  skerry --as admin backup list --json"})
public final class BackupList implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext shell;

  public BackupList(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(shell, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    List<BackupStatus> backups = cluster.backups().list();
    long held = cluster.backups().heldBytes();
    if (json) {
      List<?> objects = backups.stream().map(BackupList::json).toList();
      shell.terminal().line(Json.text(Json.object("backups", objects, "retainedBytes", held)));
      return;
    }
    Table table = new Table("ID", "CREATED", "EXPIRES", "CREATED BY", "STATE");
    for (BackupStatus backup : backups) {
      table.row(backup.id(), backup.taken(), backup.expires(), backup.by(), state(backup));
    }
    table.print(shell.terminal());
    shell.terminal().line("deleted data retained for backups: " + Quantity.ofBytes(held));
  }

  private static String state(BackupStatus backup) {
    return backup.complete() ? "complete" : "in progress";
  }

  public static Map<String, Object> json(BackupStatus backup) {
    return Json.object(
        "id", backup.id(),
        "created", backup.taken().toString(),
        "expires", backup.expires().toString(),
        "createdBy", backup.by(),
        "complete", backup.complete());
  }
}
