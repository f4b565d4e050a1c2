package io.skerry.cli.admin.key;

import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.OldKeyReport;
import io.skerry.client.admin.ReencryptionStatus;
import io.skerry.proto.types.ShellCommand;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/// Formats the report on a re-encryption.
record ReencryptionOutput(String namespace, ReencryptionStatus status, OldKeyReport oldKeys) {
  private static final int MAX_LISTED = 20;

  static String summary(ReencryptionStatus status) {
    String rewritten = Quantity.formatBytes(status.rewrittenBytes());
    if (status.isComplete()) {
      return "re-encryption complete (started %s, %s rewritten)"
          .formatted(status.started().truncatedTo(ChronoUnit.SECONDS), rewritten);
    }
    return "re-encrypting: %s of about %s rewritten, %s%s"
        .formatted(
            rewritten,
            Quantity.formatBytes(Math.max(status.totalBytes(), status.rewrittenBytes())),
            status.scanning() ? "scanning files" : status.pendingFiles() + " file(s) left",
            status.waitingFor().map(it -> "; waiting for " + it).orElse(""));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("/" + namespace + ": " + summary(status)));
    list(
        lines,
        "Files that are not finished:",
        status.blockedFiles().stream().map(it -> it.path() + ": " + it.reason()).toList());
    list(
        lines,
        "Snapshots that use old keys ("
            + ShellCommand.of("skerry snapshot delete %s NAME", namespace)
            + "):",
        oldKeys.snapshots());
    list(
        lines,
        "File versions that use old keys (skerry version purge PATH):",
        oldKeys.versionPaths());
    list(
        lines,
        "Backups that use old keys (when nothing else is listed, create a new backup, then run"
            + " skerry backup release ID for each of these):",
        oldKeys.backups());
    if (oldKeys.reservedKeys() > 0) {
      lines.add(
          ("Clients hold %d old key(s) reserved for new files. No action is needed: such files"
                  + " are re-encrypted automatically.")
              .formatted(oldKeys.reservedKeys()));
    }
    if (!status.isComplete()) {
      lines.add(
          "For the final report, run: "
              + ShellCommand.of("skerry key reencrypt /%s --status --wait", namespace));
    } else if (oldKeys.snapshots().isEmpty()
        && oldKeys.versionPaths().isEmpty()
        && oldKeys.backups().isEmpty()) {
      lines.add("No file, snapshot, file version or unreleased backup uses an old key.");
    }
    return lines;
  }

  private static void list(List<String> lines, String heading, List<?> items) {
    if (!items.isEmpty()) {
      lines.add(heading);
      items.stream().limit(MAX_LISTED).forEach(item -> lines.add("  " + item));
    }
    if (items.size() > MAX_LISTED) {
      lines.add("  and " + (items.size() - MAX_LISTED) + " more; use --json to list them");
    }
  }
}
