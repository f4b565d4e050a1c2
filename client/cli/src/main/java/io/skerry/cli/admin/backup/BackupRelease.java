package io.skerry.cli.admin.backup;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Gives a backup up.
@Command(
    name = "release",
    header = "Give a backup up: what was deleted after it is held for it no longer.",
    description = "Its file can then restore only those files that are still there anyway.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin backup release 3"})
public final class BackupRelease implements Callable<Integer> {
  @Parameters(paramLabel = "ID", description = "As: skerry backup list shows it.")
  private long id;

  private final CommandContext shell;

  public BackupRelease(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.backups().release(id);
          shell.terminal().line("released backup " + id);
        });
  }
}
