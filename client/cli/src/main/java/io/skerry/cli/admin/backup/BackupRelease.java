package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Stops retaining data for a backup.
@Command(
    name = "release",
    header = "Stop retaining deleted data for a backup.",
    description = "Afterward, the backup can restore only files whose data still exists.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup release 3"})
public final class BackupRelease implements Callable<Integer> {
  @Parameters(paramLabel = "ID", description = "Backup ID, as shown by skerry backup list.")
  private long id;

  private final CommandContext context;

  public BackupRelease(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.backups().release(id);
          context.terminal().line("released backup " + id);
        });
  }
}
