package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.BackupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes a backup of the metadata.
@Command(
    name = "create",
    header = "Write an online backup of all metadata to a file.",
    description =
        "The backup contains the directory trees, permissions, users, placement and wrapped keys."
            + " File data stays on the storage nodes. The backup is encrypted; restoring it"
            + " requires the cluster's master key.",
    footer = {
      "  skerry --as admin backup create /backups/monday.skerry",
      "  skerry --as admin backup create --keep 7d -f /backups/latest.skerry"
    })
public final class BackupCreate extends Subcommand {
  private static final int MAX_DAYS = 3_650;

  @Parameters(
      paramLabel = "FILE",
      description = "Output file, preferably outside the cluster's machines.")
  private String file = "";

  @Option(
      names = {"-f", "--force"},
      description = "Replace an existing file once the new backup is complete.")
  private boolean force;

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description =
          "How long storage nodes retain deleted data that the backup refers to (default:"
              + " 30d).")
  private String keep = "30d";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Duration retention = Quantity.parseDuration(keep);
    if (retention.toDays() < 1 || retention.compareTo(Duration.ofDays(MAX_DAYS)) > 0) {
      throw CommandException.usage("--keep must be between 1 and " + MAX_DAYS + " days");
    }
    Path target = context().localPath(file);
    if (Files.isDirectory(target)) {
      throw CommandException.of(file + ": is a directory; specify a file name");
    }
    if (!force && Files.exists(target)) {
      throw CommandException.of(file + ": already exists (use -f to replace it)");
    }
    Path dir = target.getParent();
    if (dir == null || !Files.isDirectory(dir)) {
      throw CommandException.of(dir + ": no such directory");
    }
    return AdminRunner.run(
        context(), cluster -> report(cluster.backups().create(target, retention), target));
  }

  private void report(BackupStatus backup, Path target) throws IOException {
    long bytes = Files.size(target);
    if (json) {
      Map<String, Object> object = BackupList.json(backup);
      object.putAll(Json.object("file", target, "bytes", bytes));
      terminal().json(object);
      return;
    }
    printLine("backup %d: %s, %s".formatted(backup.id(), target, Quantity.formatBytes(bytes)));
    printLine("data that this backup refers to is retained until " + backup.expires());
  }
}
