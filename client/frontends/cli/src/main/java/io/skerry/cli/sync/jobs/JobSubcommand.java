package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.sync.SyncStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/// A subcommand of `sync` that operates on managed jobs.
public abstract class JobSubcommand extends Subcommand {
  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private boolean incomplete;

  /// Returns the subcommands that this package adds to `sync`.
  public static List<Class<? extends Subcommand>> all() {
    return List.of(
        SyncAdd.class,
        SyncList.class,
        SyncStatusCommand.class,
        SyncPause.class,
        SyncResume.class,
        SyncRemove.class,
        SyncLog.class,
        SyncStart.class,
        SyncStop.class,
        SyncDaemon.class);
  }

  @Override
  public final Integer call() throws IOException {
    run();
    return incomplete ? ExitCode.FAILED : ExitCode.DONE;
  }

  abstract void run() throws IOException;

  final boolean json() {
    return json;
  }

  final JobStore store() {
    return JobStore.of(context());
  }

  /// Returns the readable jobs. Any others are reported and make the command fail.
  final List<Job> listJobs() throws IOException {
    return store()
        .list(
            error -> {
              terminal().error(error);
              incomplete = true;
            });
  }

  /// Returns the job with this name or, failing that, this folder.
  final Job find(String operand) throws IOException {
    Optional<Job> job = store().contains(operand) ? store().read(operand) : Optional.empty();
    if (job.isPresent()) {
      return job.get();
    }
    Path folder = ProtectedPaths.realPath(context().normalizedPath(operand));
    return store().list(terminal()::error).stream()
        .filter(other -> ProtectedPaths.realPath(other.settings().folder()).equals(folder))
        .findFirst()
        .orElseThrow(
            () ->
                CommandException.of(
                    operand + ": no such job (see: " + context().command() + " sync list)"));
  }

  /// Pauses or resumes a job. A paused job has stopped when this returns.
  final Job setPaused(String operand, boolean paused) throws IOException {
    try (var _ = store().lockDefinitions()) {
      Job job = find(operand).withPaused(paused);
      store().write(job);
      if (paused) {
        try (var _ = store().lockRun(job.name())) {
          store().writeStatus(job, store().status(job).withState(SyncStatus.State.STARTING, ""));
        }
      }
      return job;
    }
  }

  /// Tells the cluster about a changed job, since the daemon may not be running.
  final void report(Job job) {
    try {
      new JobReporter(context(), job).report(() -> store().status(job));
    } catch (IOException | ConfigurationException e) {
      terminal()
          .error(
              "warning: cannot report to the cluster; the daemon will retry: "
                  + FailureReason.describe(e));
    }
  }

  /// Returns whether the daemon is running. If not, prints how to start it.
  final boolean checkDaemon() throws IOException {
    boolean running = store().isDaemonRunning();
    if (!running) {
      terminal()
          .note(
              "the sync daemon is not running; start it with: "
                  + context().command()
                  + " sync start");
    }
    return running;
  }

  final void print(Map<String, Object> fields, String text) {
    printLine(json ? Json.text(fields) : text);
  }
}
