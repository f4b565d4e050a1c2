package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.ReencryptionStatus;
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
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int POLLS_PER_NOTE = 10;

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
    ReencryptionStatus status = wait ? await(keys, name, limit) : status(keys, name);
    ReencryptionOutput output = new ReencryptionOutput(name, status, keys.oldKeys(name));
    if (json) {
      terminal().json(output.json());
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

  private ReencryptionStatus await(Keys keys, String name, Duration limit) throws IOException {
    ReencryptionStatus status = status(keys, name);
    long progressNanos = System.nanoTime();
    String noted = "";
    for (int polls = 1;
        !status.isComplete()
            && Duration.ofNanos(System.nanoTime() - progressNanos).compareTo(limit) < 0;
        polls++) {
      pause();
      ReencryptionStatus previous = status;
      status = status(keys, name);
      if (hasProgressed(previous, status)) {
        progressNanos = System.nanoTime();
      }
      String note =
          ReencryptionOutput.summary(status)
              + status.blockedFiles().stream()
                  .findFirst()
                  .map(it -> "; " + it.path() + ": " + it.reason())
                  .orElse("");
      if (polls % POLLS_PER_NOTE == 0 && !json && !status.isComplete() && !note.equals(noted)) {
        terminal().note(terminal().sanitize(note));
        noted = note;
      }
    }
    return status;
  }

  /// Bytes beyond the initial total do not count if only blocked files remain, because their
  /// writers can add data indefinitely.
  private static boolean hasProgressed(ReencryptionStatus before, ReencryptionStatus now) {
    boolean bounded =
        now.rewrittenBytes() <= now.totalBytes() || now.blockedFiles().size() < now.pendingFiles();
    return (now.scanning() && now.waitingFor().isEmpty())
        || now.pendingFiles() < before.pendingFiles()
        || (bounded && now.rewrittenBytes() > before.rewrittenBytes());
  }

  private static ReencryptionStatus status(Keys keys, String name) throws IOException {
    return keys.reencryption(name)
        .orElseThrow(
            () ->
                CommandException.of(
                    "/%s has never been re-encrypted; to start, run: skerry key reencrypt /%s"
                        .formatted(name, name)));
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted; the re-encryption continues in the background");
    }
  }
}
