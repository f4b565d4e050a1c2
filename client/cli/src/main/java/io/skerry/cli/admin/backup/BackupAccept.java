package io.skerry.cli.admin.backup;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Ends the time after a restore in which nothing unknown is deleted.
@Command(
    name = "accept",
    header = "Say that a restored cluster is as it should be.",
    description =
        "What was written after the backup, or deleted before it, may still be on the storage"
            + " nodes, where nobody knows it. From now on it is deleted: other backups of the lost"
            + " cluster cannot be restored any more.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup accept"})
public final class BackupAccept implements Callable<Integer> {
  private final CommandContext shell;

  public BackupAccept(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.backups().acceptRestored();
          shell.terminal().line("accepted; chunks that nobody knows are being deleted");
        });
  }
}
