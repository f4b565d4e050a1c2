package io.skerry.cli.sync;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Terminal;
import io.skerry.cli.transfer.Progress;
import io.skerry.json.Json;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.SyncStatus;
import io.skerry.syncdaemon.folder.ContinuousSync;
import io.skerry.syncdaemon.folder.SyncText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Prints the progress, problems and summaries of a foreground sync. Thread-safe.
final class SyncPrinter implements ContinuousSync.Listener, AutoCloseable {

  /// @param changes present if the user asked for each change
  private record Pass(
      String event,
      boolean complete,
      long bytesUploaded,
      long bytesDownloaded,
      long conflicts,
      long merged,
      long ignored,
      SyncReport.Totals uploaded,
      SyncReport.Totals downloaded,
      List<Problem> problems,
      boolean dryRun,
      Optional<List<Change>> changes) {}

  private record Event(String event, String message) {}

  /// @param itemize whether to print each change
  record Format(boolean json, boolean quiet, boolean itemize, boolean dryRun) {}

  private final Terminal terminal;
  private final Path folder;
  private final Format format;
  private final List<SyncListener.Change> changes = new ArrayList<>();
  private @Nullable Progress bar;
  private List<String> lastProblems = List.of();
  private SyncStatus.State lastState = SyncStatus.State.STARTING;
  private String lastMessage = "";
  private boolean hasPassed;

  SyncPrinter(Terminal terminal, Path folder, Format format) {
    this.terminal = terminal;
    this.folder = folder;
    this.format = format;
  }

  /// Reports a failure that will be retried, unless it is the same as before.
  synchronized void failed(String message) {
    enter(SyncStatus.State.FAILED, message);
  }

  @Override
  public synchronized void changed(Change change) {
    if (format.itemize() && format.json()) {
      changes.add(change);
    } else if (format.itemize()) {
      terminal.step(SyncText.change(change));
    }
  }

  @Override
  public synchronized void conflict(Conflict conflict) {
    if (conflict.copy().isPresent()) { // otherwise it is reported as a problem
      notice(SyncText.conflict(conflict));
    }
  }

  @Override
  public synchronized void notice(String message) {
    close();
    terminal.error(message);
  }

  @Override
  public synchronized void progress(long entries, long totalEntries, long bytes, long totalBytes) {
    if (bar == null && entries < totalEntries) {
      bar = Progress.of(terminal, "sync", !format.json() && !format.quiet() && !format.itemize());
    }
    if (bar != null) {
      bar.update(bytes, totalBytes, entries + "/" + totalEntries);
    }
  }

  /// Prints the result of a single pass and returns the exit code.
  int finish(SyncReport report) {
    passed(report);
    return report.isComplete() ? ExitCode.DONE : ExitCode.FAILED;
  }

  @Override
  public synchronized void passed(SyncReport report) {
    close();
    enter(SyncStatus.State.SYNCING, "");
    List<String> problems = SyncText.problems(report.problems(), folder);
    problems.stream().filter(line -> !lastProblems.contains(line)).forEach(terminal::error);
    if (!hasPassed || SyncText.hasChanges(report) || !problems.equals(lastProblems)) {
      printSummary(report);
    }
    hasPassed = true;
    lastProblems = problems;
    changes.clear();
  }

  private void printSummary(SyncReport report) {
    if (format.json()) {
      Pass summary =
          new Pass(
              "pass",
              report.isComplete(),
              report.uploaded().bytes(),
              report.downloaded().bytes(),
              report.conflicts(),
              report.merged(),
              report.ignored(),
              report.uploaded(),
              report.downloaded(),
              report.problems(),
              format.dryRun(),
              format.itemize() ? Optional.of(changes) : Optional.empty());
      terminal.step(Json.text(summary));
    } else if (!format.quiet()) {
      terminal.step(SyncText.summary(report) + (format.dryRun() ? " (dry run)" : ""));
    }
  }

  @Override
  public synchronized void status(SyncStatus status) {
    if (status.state() != SyncStatus.State.FAILED) { // otherwise failed() or an exception follows
      enter(status.state(), status.message());
    }
  }

  private void enter(SyncStatus.State state, String message) {
    if (state == SyncStatus.State.FAILED) {
      if (!message.equals(lastMessage)) {
        event("failed", message + "; retrying");
      }
    } else if (state == SyncStatus.State.OFFLINE) {
      if (state != lastState) {
        event("offline", "offline: " + message + "; local changes are sent when it is back");
      }
    } else if (lastState == SyncStatus.State.OFFLINE || lastState == SyncStatus.State.FAILED) {
      event("online", "back online");
    }
    lastState = state;
    lastMessage = message;
  }

  private void event(String name, String message) {
    notice(message);
    if (format.json()) {
      terminal.step(Json.text(new Event(name, message)));
    }
  }

  /// Removes the progress bar, until there is more progress.
  @Override
  public synchronized void close() {
    if (bar != null) {
      bar.close();
      bar = null;
    }
  }
}
