package io.skerry.cli.mirror;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.json.Json;
import io.skerry.mirror.MirrorHost;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Serves the links of a directory.
@Command(
    name = "run",
    header = "Run the mirror service in the foreground.",
    description =
        "Uses only the identities that skerry mirror create stored, and only outbound"
            + " connections. Picks up new links without a restart. The distribution has a unit"
            + " for this command, systemd/skerry-mirror.service.",
    footer = {"  skerry mirror run", "  skerry mirror run data --once"})
final class MirrorRun extends Subcommand {

  /// @param report present after a round of `--once`
  private record Event(Instant time, String name, String message, Optional<SyncReport> report) {}

  @Option(
      names = "--once",
      description = "Run one round of each link; exit with 1 unless all are complete.")
  private boolean once;

  @Option(names = "--json", description = "Print one JSON object per event.")
  private boolean json;

  @Mixin private LinkRoot root = new LinkRoot();

  @Parameters(paramLabel = "LINK", description = "The links to serve (default: all).")
  private List<String> names = List.of();

  @Override
  public Integer call() throws IOException {

    Path directory = root.path(context());
    MirrorHost host = new MirrorHost(directory);
    boolean linked = !once || !names.isEmpty() || host.linkLaterNamespaces(this::log);
    List<String> links = host.links(names);
    for (String name : names) {
      if (!links.contains(name)) {
        throw CommandException.of(
            "no link " + name + " in " + directory + "; check --dir, or run skerry mirror create");
      }
    }
    if (once && links.isEmpty()) {
      throw CommandException.of(
          "no links in " + directory + "; check --dir, or run skerry mirror create");
    }
    try (var signal = new CancelOnSignal()) {
      signal.onSignal(host::stop);
      if (once) {
        int exitCode = runOnce(host, links, signal);
        return linked ? exitCode : ExitCode.FAILED;
      }
      terminal()
          .note((links.isEmpty() ? "waiting for links in " : "serving the links in ") + directory);
      host.serve(names, this::log);
      return ExitCode.DONE;
    }
  }

  private int runOnce(MirrorHost host, List<String> links, CancelOnSignal signal) {
    int exitCode = ExitCode.DONE;
    for (String link : links) {
      if (signal.await(Duration.ZERO)) {
        return ExitCode.FAILED;
      }
      try {
        SyncReport report = host.runOnce(link, message -> log(link, message));
        long changes = report.uploaded().changes() + report.downloaded().changes();
        long bytes = report.uploaded().bytes() + report.downloaded().bytes();
        log(
            link,
            "round complete: %d changes, %s".formatted(changes, Quantity.formatSize(bytes)),
            Optional.of(report));
      } catch (IOException e) {
        terminal().error(link + ": " + FailureReason.describe(e));
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }

  private void log(String link, String message) {
    log(link, message, Optional.empty());
  }

  private synchronized void log(String link, String message, Optional<SyncReport> report) {
    Event event = new Event(Instant.now(), link, message, report);
    terminal()
        .step(json ? Json.text(event) : LinkText.time(event.time()) + " " + link + ": " + message);
  }
}
