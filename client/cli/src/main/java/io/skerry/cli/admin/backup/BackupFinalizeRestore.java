package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Ends the quarantine of unreferenced chunks that follows a restore.
@Command(
    name = "finalize-restore",
    header = "Confirm a restore and delete unreferenced data.",
    description =
        "After a restore, storage nodes may hold data that was written after the backup or deleted"
            + " before it. This command deletes that data. Other backups of the original cluster"
            + " can then no longer be restored.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup finalize-restore"})
public final class BackupFinalizeRestore implements Callable<Integer> {
  private final CommandContext context;

  public BackupFinalizeRestore(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.backups().finalizeRestore();
          context.terminal().line("restore finalized; unreferenced chunks are being deleted");
        });
  }
}
