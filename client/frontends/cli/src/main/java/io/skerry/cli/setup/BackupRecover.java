package io.skerry.cli.setup;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.launch.MetadataTool;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Builds a backup from the data directories of surviving metadata servers after quorum loss.
@NeedsLinux
@Command(
    name = "recover",
    header = "Build a backup from stopped metadata servers after permanent quorum loss.",
    description =
        "One surviving server is enough, even a learner. With several, the most up-to-date replica"
            + " of each metadata group is used. Changes that reached no survivor are lost, even if"
            + " they were acknowledged. The data directories are not modified, but are temporarily"
            + " copied next to FILE, which needs as much free space.",
    footer = {
      "  skerry backup recover --quorum-lost last.skerry --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class BackupRecover extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "Backup file to write.")
  private String file = "";

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description =
          "Data directory of a surviving server, or a copy of it (cp -a). Repeat for each server.")
  private List<String> from = List.of();

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description = "The cluster's master key file.")
  private String masterKey = "";

  @Option(
      names = "--quorum-lost",
      required = true,
      description =
          "Confirm that quorum is permanently lost and that acknowledged changes may be missing.")
  boolean quorumLost;

  @Override
  public Integer call() throws IOException {
    new MetadataTool(context().serverJvm())
        .recover(
            context().localPath(file),
            context().localPath(masterKey),
            from.stream().distinct().map(context()::localPath).toList(),
            this::printLine);
    printLine("wrote " + file + "; next: skerry backup restore");
    return ExitCode.DONE;
  }
}
