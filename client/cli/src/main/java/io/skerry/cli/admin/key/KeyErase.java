package io.skerry.cli.admin.key;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.admin.backup.BackupList;
import io.skerry.cli.admin.namespace.NamespaceShow;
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
    header = "Destroy the key of a namespace: nobody can read its files any more.",
    description =
        "It cannot be taken back. Names stay until they are removed; new files can be stored after:"
            + " skerry key rotate NAMESPACE. What to do about backups is said at the end.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin key erase /old-project --confirm old-project"})
public final class KeyErase implements Callable<Integer> {
  @Option(
      names = "--confirm",
      paramLabel = "NAME",
      description = "The name of the namespace again: without it nothing happens.")
  private String confirmation = "";

  @Parameters(paramLabel = "NAMESPACE", description = "Whose files are to be lost for ever.")
  private String namespace = "";

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final CommandContext shell;

  public KeyErase(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          String name = NamespaceShow.find(cluster, namespace).name();
          if (!confirmation.equals(name)) {
            throw CommandException.usage(
                "this makes every file in /%s unreadable for ever; if you want that: --confirm %s"
                    .formatted(name, name));
          }
          report(name, cluster.keys().erase(name, confirmation));
        });
  }

  private void report(String name, ErasedKeys erased) {
    Terminal terminal = shell.terminal();
    if (json) {
      List<?> backups = erased.backups().stream().map(BackupList::json).toList();
      terminal.line(
          Json.text(
              Json.object("namespace", name, "backups", backups, "servers", erased.servers())));
      return;
    }
    terminal.line("the key of /" + name + " is destroyed; its files cannot be read any more");
    terminal.line("Copies of it are left, which the master key of their time opens, in");
    for (BackupStatus backup : erased.backups()) {
      terminal.line("  backup " + backup.id() + " of " + backup.taken() + ", and its copies");
    }
    terminal.line("  every older backup file that the cluster has forgotten");
    terminal.line(
        "  Raft logs and snapshots of metadata servers " + String.join(", ", erased.servers()));
    terminal.line("To make it final: give the cluster another master key (skerry key add, key");
    terminal.line("rotate --master, key drop), take a new backup, and destroy the former master");
    terminal.line("key with all its copies. Or destroy those backups and disks.");
  }
}
