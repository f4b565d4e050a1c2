package io.skerry.cli.snapshot;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.json.Json;
import io.skerry.transfer.restore.RestoreListener;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarStyle;

/// Prints the progress, errors and summary of a restore. Thread-safe.
final class RestoreReport implements RestoreListener, AutoCloseable {
  private static final int MAX_RECORDED_PROBLEMS = 1_000;

  private record Summary(
      String path,
      String snapshot,
      Optional<String> safetySnapshot,
      boolean dryRun,
      long created,
      long replaced,
      long updated,
      long deleted,
      long unchanged,
      long keptPrivate,
      long conflicts,
      long failures,
      List<String> problems) {}

  private record Entry(Action action, String path) {}

  private final Terminal terminal;
  private final boolean dryRun;
  private final boolean json;
  private final Map<Action, Long> counts = new EnumMap<>(Action.class);
  private final List<String> problems = new ArrayList<>();
  private Optional<ProgressBar> progress = Optional.empty();
  private Optional<String> safetyName = Optional.empty();
  private long keptPrivate;
  private long conflicts;
  private long failures;
  private boolean jsonStarted;

  RestoreReport(Terminal terminal, boolean dryRun, boolean json) {
    this.terminal = terminal;
    this.dryRun = dryRun;
    this.json = json;
  }

  @Override
  public synchronized void started(SnapshotStatus safety) {
    safetyName = Optional.of(safety.name());
    if (!json) {
      terminal.step("created safety snapshot " + safety.name());
      if (terminal.isInteractive()) {
        progress =
            Optional.of(
                ProgressBar.builder()
                    .setTaskName("restoring")
                    .setUnit(" entries", 1)
                    .setStyle(ProgressBarStyle.ASCII)
                    .hideEta()
                    .clearDisplayOnFinish()
                    .build());
      }
    }
  }

  @Override
  public synchronized void completed(Action action, String path) {
    counts.merge(action, 1L, Long::sum);
    progress.ifPresent(ProgressBar::step);
    if (!dryRun || action == Action.UNCHANGED) {
      return;
    }
    String verb = action.name().toLowerCase(Locale.ROOT);
    if (json) {
      terminal.out().print(jsonStarted ? "," : "{\"entries\":[");
      terminal.out().print(terminal.sanitize(Json.text(new Entry(action, path))));
      jsonStarted = true;
    } else {
      terminal.line("%-7s %s".formatted(verb, path));
    }
  }

  @Override
  public synchronized void keptPrivate(String path) {
    keptPrivate++;
  }

  @Override
  public synchronized void conflict(String path) {
    conflicts++;
    problem(path + ": kept, because it changed after the safety snapshot");
  }

  @Override
  public synchronized void failed(String path, SkerryException cause) {
    failures++;
    problem(FailureReason.describe(cause));
  }

  private void problem(String line) {
    terminal.error(line);
    if (problems.size() < MAX_RECORDED_PROBLEMS) {
      problems.add(line);
    }
  }

  /// Prints the totals.
  ///
  /// @throws CommandException if any entry was not restored
  synchronized void summarize(String path, String snapshot) {
    if (json) {
      String totals =
          Json.text(
              new Summary(
                  path,
                  snapshot,
                  safetyName,
                  dryRun,
                  count(Action.CREATE),
                  count(Action.REPLACE),
                  count(Action.UPDATE),
                  count(Action.DELETE),
                  count(Action.UNCHANGED),
                  keptPrivate,
                  conflicts,
                  failures,
                  problems));
      terminal.line(
          dryRun ? (jsonStarted ? "]," : "{\"entries\":[],") + totals.substring(1) : totals);
    } else {
      terminal.line(
          String.format(
              Locale.ROOT,
              "%s %s from %s: %d created, %d replaced, %d updated, %d deleted, %d unchanged",
              dryRun ? "would restore" : "restored",
              path,
              snapshot,
              count(Action.CREATE),
              count(Action.REPLACE),
              count(Action.UPDATE),
              count(Action.DELETE),
              count(Action.UNCHANGED)));
      if (keptPrivate > 0) {
        terminal.note(
            "kept private, unlike in the snapshot: "
                + keptPrivate
                + "; --reopen restores their modes");
      }
    }
    if (conflicts + failures > 0) {
      throw CommandException.of(
          "the restore is incomplete: " + failures + " failed, " + conflicts + " in conflict");
    }
  }

  private long count(Action action) {
    return counts.getOrDefault(action, 0L);
  }

  /// Removes the progress display.
  @Override
  public synchronized void close() {
    progress.ifPresent(ProgressBar::close);
  }
}
