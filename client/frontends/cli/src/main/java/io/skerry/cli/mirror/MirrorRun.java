package io.skerry.cli.mirror;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.mirror.LinkDirectory;
import io.skerry.mirror.LinkSupervisor;
import io.skerry.mirror.MirrorService;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);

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
    List<Path> links = links(directory);
    for (String name : names) {
      if (!links.contains(directory.resolve(name))) {
        throw CommandException.of(
            "no link " + name + " in " + directory + "; check --dir, or run skerry mirror create");
      }
    }
    if (once && links.isEmpty()) {
      throw CommandException.of(
          "no links in " + directory + "; check --dir, or run skerry mirror create");
    }
    try (var signal = new CancelOnSignal()) {
      if (once) {
        return runOnce(links, signal);
      }
      terminal()
          .note((links.isEmpty() ? "waiting for links in " : "serving the links in ") + directory);
      serve(directory, signal);
      return ExitCode.DONE;
    }
  }

  /// Includes unreadable directories, so that wrong ownership is reported.
  private List<Path> links(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (var entries = Files.list(directory)) {
      return entries
          .filter(path -> names.isEmpty() || names.contains(name(path)))
          .filter(
              path ->
                  LinkDirectory.exists(path)
                      || (Files.isDirectory(path) && !Files.isReadable(path)))
          .sorted()
          .toList();
    }
  }

  private static String name(Path link) {
    return String.valueOf(link.getFileName());
  }

  private int runOnce(List<Path> links, CancelOnSignal signal) {
    int exitCode = ExitCode.DONE;
    for (Path link : links) {
      if (signal.await(Duration.ZERO)) {
        return ExitCode.FAILED;
      }
      try (MirrorService service = MirrorService.open(link, message -> log(link, message))) {
        signal.onSignal(service::stop);
        SyncReport report = service.runOnce();
        long changes = report.uploaded().changes() + report.downloaded().changes();
        long bytes = report.uploaded().bytes() + report.downloaded().bytes();
        log(
            link,
            "round complete: %d changes, %s".formatted(changes, Quantity.formatSize(bytes)),
            "changes",
            changes,
            "bytes",
            bytes,
            "conflicts",
            report.conflicts());
      } catch (IOException e) {
        terminal().error(name(link) + ": " + FailureReason.describe(e));
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }

  private void serve(Path directory, CancelOnSignal signal) throws IOException {
    Map<Path, LinkSupervisor> supervisors = new HashMap<>();
    try {
      do {
        for (Path link : links(directory)) {
          supervisors.computeIfAbsent(
              link, _ -> new LinkSupervisor(link, message -> log(link, message)));
        }
        supervisors.values().forEach(LinkSupervisor::refresh);
      } while (!signal.await(RELOAD_INTERVAL));
    } finally {
      supervisors.values().forEach(LinkSupervisor::stop);
      supervisors.values().forEach(LinkSupervisor::awaitStopped);
    }
  }

  private synchronized void log(Path link, String message, Object... fields) {
    String time = LinkText.time(Instant.now());
    Map<String, Object> event = Json.object("time", time, "name", name(link), "message", message);
    event.putAll(Json.object(fields));
    terminal().step(json ? Json.text(event) : time + " " + name(link) + ": " + message);
  }
}
