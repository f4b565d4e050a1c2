package io.skerry.cli.admin.backup;

import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSummary;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Text that several backup commands print.
final class BackupOutput {
  private BackupOutput() {}

  static String state(BackupStatus backup) {
    if (backup.complete()) {
      return backup.damaged() ? "damaged" : "complete";
    } else if (backup.remainingBytes() > 0) {
      return Quantity.formatBytes(backup.remainingBytes()) + " to upload";
    }
    return "in progress";
  }

  /// Prints to standard error what would be lost with the cluster, and what to run.
  static void noteProtection(Terminal terminal, ClusterAdmin cluster) throws SkerryException {
    cluster.health().protection().lines().forEach(terminal::note);
  }

  /// Warns about data that no backup can contain, because the cluster has already lost it.
  static void noteLostData(Terminal terminal, ClusterAdmin cluster) throws SkerryException {
    cluster.health().problems().stream()
        .filter(it ->
            it.code() == ProblemCode.STORE_DATA_DAMAGED || it.code() == ProblemCode.NO_GOOD_REPLICA)
        .forEach(it -> terminal.note("warning: " + it.description() + "; " + it.operatorAction()));
  }

  /// Prints to standard error what a restore from a store requires.
  static void noteRestore(Terminal terminal, StoreSummary store) {
    terminal.note("keep a copy of the master key elsewhere; without it, nothing can be restored");
    terminal.note(
        "to restore, run: "
            + ShellCommand.of(
                "skerry backup restore %s %s --master-key FILE --dir DIR",
                store.url(),
                store
                    .endpoint()
                    .map(it -> List.of(ShellCommand.of("--endpoint %s", it)))
                    .orElse(List.of())));
  }
}
