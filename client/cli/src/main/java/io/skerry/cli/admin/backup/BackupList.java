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

/// Lists the backups that data is held for.
@Command(
    name = "list",
    header = "List the backups for which deleted data is held, and how much that is.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup list", "  skerry --as admin backup list --json"})
public final class BackupList implements Callable<Integer> {
  @Option(names = "--json", description = "One JSON object.")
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
      shell.terminal().line(Json.text(Json.object("backups", objects, "heldBytes", held)));
      return;
    }
    Table table = new Table("ID", "TAKEN", "HELD UNTIL", "BY", "STATE");
    for (BackupStatus backup : backups) {
      table.row(backup.id(), backup.taken(), backup.expires(), backup.by(), state(backup));
    }
    table.print(shell.terminal());
    shell.terminal().line("deleted data held for them: " + Quantity.ofBytes(held));
  }

  private static String state(BackupStatus backup) {
    return backup.complete() ? "complete" : "being read";
  }

  public static Map<String, Object> json(BackupStatus backup) {
    return Json.object(
        "id", backup.id(),
        "taken", backup.taken().toString(),
        "heldUntil", backup.expires().toString(),
        "by", backup.by(),
        "complete", backup.complete());
  }
}
