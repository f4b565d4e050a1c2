package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Ends the quarantine of unreferenced chunks that follows a restore.
@Command(
    name = "finalize-restore",
    header = "Confirm a restore and delete unreferenced data.",
    description =
        "After a restore, storage nodes may hold data that was written after the backup or deleted"
            + " before it. This command deletes that data. Other backups of the original cluster"
            + " can then no longer be restored.",
    footer = {"  skerry --as admin backup finalize-restore"})
public final class BackupFinalizeRestore extends AdminCommand {

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.backups().finalizeRestore();
    printLine("restore finalized; unreferenced chunks are being deleted");
  }
}
