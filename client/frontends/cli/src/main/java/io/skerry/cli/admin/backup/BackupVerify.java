package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.BackupVerification;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Checks a backup in a store without restoring it.
@Command(
    name = "verify",
    header = "Check a backup in a store; exit with 1 if it is damaged.",
    description =
        "A metadata server decrypts the backup's metadata and compares all of its file data with"
            + " the recorded checksums, reading both from the store. Damaged file data is uploaded"
            + " again if the cluster still has it.",
    footer = {"  skerry --as admin backup verify", "  skerry --as admin backup verify 3 --quick"})
public final class BackupVerify extends AdminCommand {
  private static final int MAX_LISTED = 100;

  @Parameters(
      paramLabel = "ID",
      arity = "0..1",
      description = "Backup ID (default: the newest complete backup in a store).")
  private Optional<Long> id = Optional.empty();

  @Option(
      names = "--quick",
      description = "Do not download the file data; check that it exists and has the right size.")
  private boolean quick;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Backups backups = cluster.backups();
    ProgressNotes progress = new ProgressNotes(terminal());
    BackupVerification result =
        backups.verify(
            id.isPresent() ? id.get() : newest(backups),
            quick,
            it -> progress.note("backup %d: checked %s".formatted(it.backup(), amount(it))));
    if (json) {
      terminal().json(result);
    } else {
      print(result);
    }
    if (!result.damage().isEmpty()) {
      throw CommandException.of("backup " + result.backup() + " is damaged; " + advice(result));
    }
  }

  private static long newest(Backups backups) throws IOException {
    return backups.list().stream()
        .filter(it -> it.complete() && it.store().isPresent())
        .mapToLong(BackupStatus::id)
        .max()
        .orElseThrow(() ->
            CommandException.of(
                "no store has a complete backup; run: skerry backup create --store NAME"));
  }

  private void print(BackupVerification result) {
    List<BackupVerification.Damage> damage = result.damage();
    for (BackupVerification.Damage it : damage.subList(0, Math.min(damage.size(), MAX_LISTED))) {
      printLine(
          it.namespace().map(name -> "/" + name).orElse("metadata") + ": " + it.description());
    }
    if (damage.size() > MAX_LISTED) {
      printLine("and " + (damage.size() - MAX_LISTED) + " more; use --json to list them");
    } else if (damage.isEmpty()) {
      printLine(
          (quick
                  ? "backup %d: the metadata is intact, and %s are present but were not read"
                  : "backup %d is intact: read the metadata and %s")
              .formatted(result.backup(), amount(result)));
    }
  }

  private static String amount(BackupVerification result) {
    return "%s of file data in %d pack(s)"
        .formatted(Quantity.formatBytes(result.bytes()), result.packs());
  }

  private static String advice(BackupVerification result) {
    return result.damage().stream().anyMatch(it -> it.namespace().isEmpty())
        ? "it cannot be restored, so create a new one: skerry backup create --store NAME"
        : "data that the cluster still has is being uploaded again; verify again in a minute, and"
            + " if damage remains, run skerry fsck --data and create a new backup";
  }
}
