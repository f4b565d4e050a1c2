package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.Backups;
import io.skerry.client.error.SkerryException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.Consumer;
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
  private static final Path STDOUT = Path.of("/dev/stdout");
  private static final int S_IFMT = 0170000;
  private static final int S_IFBLK = 0060000;

  private record Result(BackupStatus backup, Path file, long bytes) {}

  @Parameters(
      paramLabel = "FILE",
      description =
          "Output file, preferably outside the cluster's machines; - for standard output.")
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
    Path target = file.equals("-") ? STDOUT : context().localFile(file);
    boolean exists = Files.exists(target);
    if (target.equals(STDOUT)
        || (exists
            && Files.exists(STDOUT)
            && Files.isSameFile(target, STDOUT)
            && Files.isSymbolicLink(target))) {
      if (json) {
        throw CommandException.usage("--json cannot be combined with a backup to standard output");
      }
      return AdminRunner.run(
          context(), cluster -> stream(cluster.backups(), retention, terminal().out(), STDOUT));
    }
    boolean special = exists && !Files.isRegularFile(target);
    if (!force && exists && (!special || isBlockDevice(target))) {
      throw CommandException.of(file + ": already exists (use -f to replace it)");
    }
    if (special) {
      try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
        return AdminRunner.run(
            context(), cluster -> stream(cluster.backups(), retention, out, target));
      }
    }
    if (!exists && Files.isSymbolicLink(target)) {
      throw CommandException.of(file + ": not writing through a dangling symbolic link");
    }
    Path dir = target.getParent();
    if (dir == null || !Files.isDirectory(dir)) {
      throw CommandException.of(dir + ": no such directory");
    }
    Path real = exists ? target.toRealPath() : target;
    return AdminRunner.run(
        context(),
        cluster -> report(cluster.backups().create(real, retention), target, Files.size(real)));
  }

  private static boolean isBlockDevice(Path path) throws IOException {
    return ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) == S_IFBLK;
  }

  private void stream(Backups backups, Duration retention, OutputStream out, Path target)
      throws IOException {
    // Standard output records its errors instead of throwing them.
    OutputStream checked =
        new BufferedOutputStream(out) {
          @Override
          public synchronized void flush() throws IOException {
            super.flush();
            if (terminal().hasOutputError()) {
              throw new IOException("write error");
            }
          }
        };
    try {
      Backups.Streamed written = backups.create(checked, retention);
      report(written.backup(), target, written.bytes());
    } catch (SkerryException | FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw CommandException.of(target + ": " + FailureReason.of(e));
    }
  }

  private void report(BackupStatus backup, Path target, long bytes) {
    if (json) {
      terminal().json(new Result(backup, target, bytes));
      return;
    }
    Consumer<String> print = target.equals(STDOUT) ? terminal()::note : this::printLine;
    print.accept("backup %d: %s, %s".formatted(backup.id(), target, Quantity.formatBytes(bytes)));
    print.accept("data that this backup refers to is retained until " + backup.expires());
  }
}
