package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the backups for which data is retained.
@Command(
    name = "list",
    header = "List backups, and show what they do not protect.",
    footer = {"  skerry --as admin backup list", "  skerry --as admin backup list --json"})
public final class BackupList extends AdminCommand {

  private record Listing(List<BackupStatus> backups, long retainedBytes) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<BackupStatus> backups = cluster.backups().list();
    long retainedBytes = cluster.backups().retainedBytes();
    if (json) {

      terminal().json(new Listing(backups, retainedBytes));
      return;
    }
    Table table =
        new Table("ID", "CREATED", "EXPIRES", "CREATED BY", "STATE", "CONTENTS", "LOCATION");
    for (BackupStatus backup : backups) {
      table.row(
          backup.id(),
          backup.created(),
          backup
              .expires()
              .map(Object.class::cast)
              .orElse(backup.scheduled() ? "when superseded" : "never"),
          backup.createdBy(),
          BackupOutput.state(backup),
          backup.store().isPresent() ? "everything" : "metadata only",
          backup.store().map(name -> "store " + name).or(backup::location).orElse("-"));
    }
    table.print(terminal());
    printLine("deleted data retained for backups: " + Quantity.formatBytes(retainedBytes));
    for (BackupStatus backup : backups) {
      backup.problem().ifPresent(it -> printLine("backup " + backup.id() + " is waiting: " + it));
    }
    BackupOutput.noteProtection(terminal(), cluster);
  }
}
