package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.join.NewCluster;
import io.skerry.provision.join.RegisteredIdentity;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates the directories of new metadata servers from a backup.
@Command(
    name = "restore",
    header = "Create new metadata servers from a backup.",
    description =
        "First permanently stop all remaining old metadata servers. After restoring, copy DIR/NAME"
            + " and DIR/keys to each new server's machine, as for skerry init. If the new servers"
            + " use the old addresses, storage nodes and clients reconnect automatically."
            + " Otherwise, update the storage nodes' configuration and restart them.",
    footer = {
      "  skerry backup restore monday.skerry --master-key /safe/master.key --dir new \\",
      "         --metadata m1=10.0.0.1@a --metadata m2=10.0.0.2@a --metadata m3=10.0.1.1@b"
    })
public final class BackupRestore extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "Backup file to restore.")
  private String file = "";

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description =
          "Master key file containing the key that was active when the backup was created.")
  private String masterKey = "";

  @Mixin private final InitialServers servers = new InitialServers();

  @Override
  public Integer call() throws IOException {
    Path backup = context().localPath(file);
    if (file.endsWith("/")) {
      throw CommandException.of(backup + ": not a readable file");
    }
    NewCluster cluster = servers.cluster(context());
    RegisteredIdentity admin = cluster.restore(backup, context().localPath(masterKey));
    printLine("restored cluster " + admin.cluster() + " in " + cluster.dir());
    InitialServers.printNextSteps(context().terminal(), cluster, admin);
    printLine("users, permissions and revocations have reverted to the time of the backup;");
    printLine("all join tokens and access tokens are invalid");
    return ExitCode.DONE;
  }
}
