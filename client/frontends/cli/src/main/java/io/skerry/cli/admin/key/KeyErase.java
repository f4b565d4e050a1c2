package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ErasedKeys;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Destroys the key of a namespace.
@Command(
    name = "erase",
    header = "Destroy a namespace key, making all its files unreadable.",
    description =
        "Cannot be undone. File names remain until you delete them. To store new files afterward,"
            + " run skerry key rotate NAMESPACE. The output lists the backups that still contain"
            + " the key. Mirrors and synced devices have their own copies, which are not erased.",
    footer = {"  skerry --as admin key erase /old-project --confirm old-project"})
public final class KeyErase extends AdminCommand {

  private record Result(String namespace, List<BackupStatus> backups, List<String> servers) {}

  @Option(
      names = "--confirm",
      paramLabel = "NAME",
      description = "Repeat the namespace name to confirm (required).")
  private String confirmation = "";

  @Parameters(paramLabel = "NAMESPACE", description = "Namespace whose key to destroy.")
  private String namespace = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    String name = NamespaceShow.find(cluster, namespace).name();
    if (!confirmation.equals(name)) {
      throw CommandException.usage(
          "this makes every file in /%s permanently unreadable; to proceed, add --confirm %s"
              .formatted(name, name));
    }
    report(name, cluster.keys().erase(name, confirmation));
  }

  private void report(String name, ErasedKeys erased) {
    if (json) {

      terminal().json(new Result(name, erased.backups(), erased.servers()));
      return;
    }
    printLine("destroyed the key of /" + name + "; its files can no longer be read");
    printLine("The key still exists, wrapped by the master key active at the time, in:");
    for (BackupStatus backup : erased.backups()) {
      printLine(
          "  backup "
              + backup.id()
              + " created "
              + backup.created()
              + backup.store().map(it -> ", in store " + it).orElse(", and any copy of that file"));
    }
    printLine("  older backup files that the cluster no longer tracks");
    printLine(
        "  Raft logs and snapshots of metadata servers " + String.join(", ", erased.servers()));
    printLine("To complete the erasure, replace the master key (skerry key add, key rotate");
    printLine("--master, key drop), create a new backup, and destroy every copy of the retired");
    printLine("master key. Alternatively, destroy the backups and disks listed above.");
    printLine("Erasure does not reach mirrors or synced devices; erase their copies separately.");
  }
}
