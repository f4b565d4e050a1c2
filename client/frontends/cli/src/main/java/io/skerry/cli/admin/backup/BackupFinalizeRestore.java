package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Makes a restored cluster the successor of the original.
@Command(
    name = "finalize-restore",
    header = "Confirm a restore, resume backups and delete unreferenced data.",
    description =
        "A restored cluster only reads its stores and deletes nothing that another backup may"
            + " need. This command takes over the stores, so that the original cluster can no"
            + " longer write to them. It then deletes all data written after the restored backup,"
            + " and the backups that skerry backup list does not show. Never run it in a"
            + " rehearsal.",
    footer = {"  skerry --as admin backup finalize-restore"})
public final class BackupFinalizeRestore extends AdminCommand {
  @Mixin private final DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    String backups =
        cluster.backups().backupsDeletedByFinalizing().entrySet().stream()
            .flatMap(store ->
                store.getValue().stream()
                    .map(id -> ", backup " + id + " in store " + store.getKey()))
            .collect(Collectors.joining());
    confirmation.require(
        terminal(),
        "finalize",
        "the data written after the restored backup"
            + backups
            + ", and locks the original cluster out of its stores (never do this in a rehearsal)");
    cluster.backups().finalizeRestore();
    printLine("restore finalized; unreferenced data is being deleted");
  }
}
