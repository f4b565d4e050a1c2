package io.skerry.cli.admin.key;

import io.skerry.cli.admin.backup.BackupList;
import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.ErasedKeys;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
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
            + " the key.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin key erase /old-project --confirm old-project"})
public final class KeyErase implements Callable<Integer> {
  @Option(
      names = "--confirm",
      paramLabel = "NAME",
      description = "Repeat the namespace name to confirm (required).")
  private String confirmation = "";

  @Parameters(paramLabel = "NAMESPACE", description = "Namespace whose key to destroy.")
  private String namespace = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public KeyErase(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          String name = NamespaceShow.find(cluster, namespace).name();
          if (!confirmation.equals(name)) {
            throw CommandException.usage(
                "this makes every file in /%s permanently unreadable; to proceed, add --confirm %s"
                    .formatted(name, name));
          }
          report(name, cluster.keys().erase(name, confirmation));
        });
  }

  private void report(String name, ErasedKeys erased) {
    Terminal terminal = context.terminal();
    if (json) {
      List<?> backups = erased.backups().stream().map(BackupList::json).toList();
      terminal.line(
          Json.text(
              Json.object("namespace", name, "backups", backups, "servers", erased.servers())));
      return;
    }
    terminal.line("destroyed the key of /" + name + "; its files can no longer be read");
    terminal.line("The key still exists, wrapped by the master key active at the time, in:");
    for (BackupStatus backup : erased.backups()) {
      terminal.line(
          "  backup "
              + backup.id()
              + " created "
              + backup.created()
              + ", and any copy of that file");
    }
    terminal.line("  older backup files that the cluster no longer tracks");
    terminal.line(
        "  Raft logs and snapshots of metadata servers " + String.join(", ", erased.servers()));
    terminal.line("To complete the erasure, replace the master key (skerry key add, key rotate");
    terminal.line(
        "--master, key drop), create a new backup, and destroy every copy of the retired");
    terminal.line("master key. Alternatively, destroy the backups and disks listed above.");
  }
}
