package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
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

  private final CommandContext context;

  public BackupList(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    List<BackupStatus> backups = cluster.backups().list();
    long retainedBytes = cluster.backups().retainedBytes();
    if (json) {
      List<?> objects = backups.stream().map(BackupList::json).toList();
      context
          .terminal()
          .line(Json.text(Json.object("backups", objects, "retainedBytes", retainedBytes)));
      return;
    }
    Table table = new Table("ID", "CREATED", "EXPIRES", "CREATED BY", "STATE");
    for (BackupStatus backup : backups) {
      table.row(backup.id(), backup.created(), backup.expires(), backup.createdBy(), state(backup));
    }
    table.print(context.terminal());
    context
        .terminal()
        .line("deleted data retained for backups: " + Quantity.formatBytes(retainedBytes));
  }

  private static String state(BackupStatus backup) {
    return backup.complete() ? "complete" : "in progress";
  }

  public static Map<String, Object> json(BackupStatus backup) {
    return Json.object(
        "id", backup.id(),
        "created", backup.created().toString(),
        "expires", backup.expires().toString(),
        "createdBy", backup.createdBy(),
        "complete", backup.complete());
  }
}
