package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.UnixMode;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ShellCommand;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Takes a backup, to a store or to a file.
@Command(
    name = "create",
    header = "Back up everything to a store, or only the metadata to a file.",
    description = {
      "With --store, the backup contains all files, snapshots, versions, users and permissions."
          + " Only data that the store lacks is uploaded. Interrupting the command does not stop"
          + " the backup.",
      "A backup FILE contains no file data, and is useless if the storage nodes are lost. Both"
          + " kinds are encrypted, and restoring them requires the cluster's master key."
    },
    footer = {
      "  skerry --as admin backup create --store cold",
      "  skerry --as admin backup create --ttl 7d -f /backups/metadata.skerry"
    })
public final class BackupCreate extends Subcommand {
  private static final int MAX_DAYS = 3_650;
  private static final Duration PROBLEM_LIMIT = Duration.ofMinutes(2);
  private static final Path STDOUT = Path.of("/dev/stdout");
  private static final int S_IFMT = 0170000;
  private static final int S_IFBLK = 0060000;

  private record Result(BackupStatus backup, Path file, long bytes) {}

  private record StoreResult(BackupStatus backup) {}

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description =
          "Output file, preferably outside the cluster's machines; - for standard output.")
  private Optional<String> file = Optional.empty();

  @Option(names = "--store", paramLabel = "NAME", description = "Store to back up to.")
  private Optional<String> store = Optional.empty();

  @Option(
      names = {"-f", "--force"},
      description = "Replace an existing file once the new backup is complete.")
  private boolean force;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "Release the backup after this long (default: never in a store, 30d for a file).")
  private Optional<String> ttl = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Duration retention = ttl.map(Quantity::parseDuration).orElse(Duration.ZERO);
    if (ttl.isPresent()
        && (retention.toDays() < 1 || retention.compareTo(Duration.ofDays(MAX_DAYS)) > 0)) {
      throw CommandException.usage("--ttl must be between 1 and " + MAX_DAYS + " days");
    }
    if (file.isPresent() == store.isPresent()) {
      throw CommandException.usage(
          "specify either --store NAME for a complete backup, or FILE for only the metadata");
    }
    if (file.isPresent()) {
      return toFile(file.get(), retention);
    }
    if (force) {
      throw CommandException.usage("--force applies only to a backup file");
    }
    return AdminRunner.run(context(), cluster -> toStore(cluster, store.orElseThrow(), retention));
  }

  private void toStore(ClusterAdmin cluster, String name, Duration retention) throws IOException {
    long id = cluster.backups().begin(name, retention).id();
    terminal().note("backup %d: started; it continues if you interrupt this command".formatted(id));
    ProgressNotes progress = new ProgressNotes(terminal());
    BackupStatus backup =
        cluster
            .backups()
            .await(
                id,
                PROBLEM_LIMIT,
                it ->
                    progress.note(
                        "backup %d: %s%s"
                            .formatted(
                                id,
                                BackupOutput.state(it),
                                it.problem().map(why -> "; waiting: " + why).orElse(""))));
    if (!backup.complete()) {
      throw CommandException.of(
          ("backup %d is not complete: %s; it continues when this is resolved (to" + " cancel: %s)")
              .formatted(
                  id,
                  backup.problem().orElseThrow(),
                  ShellCommand.of("skerry backup release %s", id)));
    }
    BackupOutput.noteLostData(terminal(), cluster);
    if (json) {
      terminal().json(new StoreResult(backup));
      return;
    }
    printLine(
        "backup %d: complete, with metadata and file data, in store %s; kept until %s"
            .formatted(id, name, backup.expires().map(Instant::toString).orElse("released")));
    BackupOutput.noteRestore(terminal(), cluster.stores().get(name));
  }

  private int toFile(String name, Duration retention) throws IOException {
    Path target = name.equals("-") ? STDOUT : context().localFile(name);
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
          context(), cluster -> stream(cluster, retention, terminal().out(), STDOUT));
    }
    boolean special = exists && !Files.isRegularFile(target);
    if (!force && exists && (!special || isBlockDevice(target))) {
      throw CommandException.of(name + ": already exists (use -f to replace it)");
    }
    if (special) {
      try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
        return AdminRunner.run(context(), cluster -> stream(cluster, retention, out, target));
      }
    }
    if (!exists && Files.isSymbolicLink(target)) {
      throw CommandException.of(name + ": not writing through a dangling symbolic link");
    }
    Path dir = target.getParent();
    if (dir == null || !Files.isDirectory(dir)) {
      throw CommandException.of(dir + ": no such directory");
    }
    Path real = exists ? target.toRealPath() : target;
    return AdminRunner.run(
        context(),
        cluster ->
            report(cluster, cluster.backups().create(real, retention), target, Files.size(real)));
  }

  private static boolean isBlockDevice(Path path) throws IOException {
    return (UnixMode.of(path).orElse(0) & S_IFMT) == S_IFBLK;
  }

  private void stream(ClusterAdmin cluster, Duration retention, OutputStream out, Path target)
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
      Backups.Streamed written = cluster.backups().create(checked, retention);
      report(cluster, written.backup(), target, written.bytes());
    } catch (SkerryException | FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw CommandException.of(target + ": " + FailureReason.of(e));
    }
  }

  private void report(ClusterAdmin cluster, BackupStatus backup, Path target, long bytes)
      throws IOException {
    if (json) {
      terminal().json(new Result(backup, target, bytes));
      return;
    }
    Consumer<String> print = target.equals(STDOUT) ? terminal()::note : this::printLine;
    print.accept("backup %d: %s, %s".formatted(backup.id(), target, Quantity.formatBytes(bytes)));
    print.accept(
        "data that this backup refers to is retained until " + backup.expires().orElseThrow());
    terminal().note("this backup contains no file data; it cannot restore files from lost disks");
    BackupOutput.noteProtection(terminal(), cluster);
  }
}
