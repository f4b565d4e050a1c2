package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.ReencryptionStatus;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Starts the re-encryption of a namespace, or reports on it.
@Command(
    name = "reencrypt",
    header = "Rewrite a namespace's data under new file keys.",
    description = {
      "Rotates the namespace key, then workers rewrite every file in the background. Files remain"
          + " available. If a re-encryption is in progress, the command reports on that one.",
      "Snapshots, file versions and backups keep their old keys and data; the report lists them."
          + " Until they are deleted, the namespace needs up to twice its space. Clones stop"
          + " sharing data."
    },
    footer = {
      "  skerry --as admin key reencrypt /demo --wait",
      "  skerry --as admin key reencrypt /demo --status --json"
    })
public final class KeyReencrypt extends Subcommand {
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(5);

  @Parameters(paramLabel = "NAMESPACE", description = "Namespace to re-encrypt.")
  private String namespace = "";

  @Option(
      names = "--wait",
      description = "Wait for completion. Interrupting the command does not stop the work.")
  private boolean wait;

  @Option(
      names = "--stall-timeout",
      paramLabel = "DURATION",
      description = "With --wait, fail after this long without progress (default: 5m).")
  private String timeout = "5m";

  @Option(names = "--status", description = "Report on the latest re-encryption; start none.")
  private boolean statusOnly;

  @Option(
      names = "--restart",
      description = "Also replace the keys created by a re-encryption in progress.")
  private boolean restart;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private String noted = "";
  private long notedNanos = System.nanoTime();

  @Override
  public Integer call() throws IOException {
    if (statusOnly && restart) {
      throw CommandException.usage("--status and --restart cannot be combined");
    }
    Duration limit = Quantity.parseDuration(timeout);
    return AdminRunner.run(
        context(),
        cluster -> run(cluster.keys(), NamespaceShow.find(cluster, namespace).name(), limit));
  }

  private void run(Keys keys, String name, Duration limit) throws IOException {
    if (!statusOnly) {
      start(keys, name);
    }
    ReencryptionStatus status = status(keys, name, limit);
    ReencryptionOutput output = new ReencryptionOutput(name, status, keys.oldKeys(name));
    if (json) {
      terminal().json(output);
    } else {
      output.lines().forEach(line -> printLine(terminal().sanitize(line)));
    }
    if (wait && !status.isComplete()) {
      throw CommandException.of(
          "re-encryption of /%s has stalled for %s; resolve the reported causes and it continues"
              .formatted(name, timeout));
    }
  }

  private void start(Keys keys, String name) throws IOException {
    Optional<ReencryptionStatus> running = keys.reencryption(name).filter(it -> !it.isComplete());
    if (restart || running.isEmpty()) {
      keys.reencrypt(name);
    } else {
      terminal()
          .note(
              "already in progress since %s; if keys have leaked since then, add --restart"
                  .formatted(running.get().started().truncatedTo(ChronoUnit.SECONDS)));
    }
  }

  /// Prints the progress if it has changed, at most once per interval.
  private void noteProgress(ReencryptionStatus status) {
    String note =
        ReencryptionOutput.summary(status)
            + status.blockedFiles().stream()
                .findFirst()
                .map(it -> "; " + it.path() + ": " + it.reason())
                .orElse("");
    if (!json && !note.equals(noted) && System.nanoTime() - notedNanos >= NOTE_INTERVAL.toNanos()) {
      terminal().note(terminal().sanitize(note));
      noted = note;
      notedNanos = System.nanoTime();
    }
  }

  private ReencryptionStatus status(Keys keys, String name, Duration limit) throws IOException {
    return (wait
            ? keys.awaitReencryption(name, limit, this::noteProgress)
            : keys.reencryption(name))
        .orElseThrow(() ->
            CommandException.of(
                "/%s has never been re-encrypted; to start, run: %s"
                    .formatted(name, ShellCommand.of("skerry key reencrypt /%s", name))));
  }
}
