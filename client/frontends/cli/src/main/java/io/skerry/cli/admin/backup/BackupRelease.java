package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Stops retaining data for a backup.
@Command(
    name = "release",
    header = "Delete a backup from its store, or stop retaining data for a backup file.",
    description =
        "In a store, the data that no other backup needs is deleted; an unfinished backup is"
            + " cancelled. A backup file can afterward restore only files whose data still exists."
            + " Asks before it deletes the last complete backup.",
    footer = {"  skerry --as admin backup release 3"})
public final class BackupRelease extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "Backup ID, as shown by skerry backup list.")
  private long id;

  @Mixin private final DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    confirmation.whenRequired(
        terminal(), Long.toString(id), confirmed -> cluster.backups().release(id, confirmed));
    printLine("released backup " + id);
  }
}
