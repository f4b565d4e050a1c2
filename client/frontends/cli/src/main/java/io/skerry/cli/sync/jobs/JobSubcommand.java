package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.config.ConfigurationException;
import io.skerry.json.Json;
import io.skerry.sync.Direction;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.syncdaemon.jobs.ClusterSelection;
import io.skerry.syncdaemon.jobs.DaemonControl;
import io.skerry.syncdaemon.jobs.Job;
import io.skerry.syncdaemon.jobs.LocalJobs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// A subcommand of `sync` that operates on managed jobs.
public abstract class JobSubcommand extends Subcommand {

  record Definition(
      String name,
      String id,
      Path folder,
      String path,
      String cluster,
      String identity,
      String device,
      Direction direction,
      Optional<Duration> every,
      List<String> only,
      List<String> conflictRules,
      long bytesPerSecond,
      boolean paused) {}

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
        SyncDaemonCommand.class);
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

  final LocalJobs jobs() {
    return new LocalJobs(context().processEnvironment(), new TerminalOutput(terminal()));
  }

  static DaemonControl daemon(CommandContext context) {
    return new DaemonControl(context.processEnvironment(), context.distribution());
  }

  /// Returns the readable jobs. Any others are reported and make the command fail.
  final List<Job> listJobs() throws IOException {
    return jobs()
        .list(error -> {
          terminal().error(error);
          incomplete = true;
        });
  }

  /// Returns the job with this name or, failing that, this folder.
  final Job find(String operand) throws IOException {
    Optional<Job> job = jobs().named(operand);
    if (job.isPresent()) {
      return job.get();
    }
    return jobs()
        .ofFolder(context().normalizedPath(operand))
        .orElseThrow(() ->
            CommandException.of(
                operand + ": no such job (see: " + context().command() + " sync list)"));
  }

  /// Tells the cluster about a changed job, since the daemon may not be running.
  final void report(Job job) {
    try {
      jobs().report(job);
    } catch (IOException | ConfigurationException e) {
      terminal()
          .error(
              "warning: cannot report to the cluster; the daemon will retry: "
                  + FailureReason.describe(e));
    }
  }

  /// Returns whether the daemon is running. If not, prints how to start it.
  final boolean checkDaemon() throws IOException {
    boolean running = daemon(context()).isRunning();
    if (!running) {
      terminal()
          .note(
              "the sync daemon is not running; start it with: "
                  + context().command()
                  + " sync start");
    }
    return running;
  }

  static Definition definition(Job job) {
    FolderSettings settings = job.settings();
    ClusterSelection selection = job.selection();
    return new Definition(
        job.name(),
        job.id(),
        settings.folder(),
        settings.path(),
        selection.cluster().orElseGet(selection.source()::toString),
        selection.identity(),
        settings.device(),
        settings.direction(),
        job.every(),
        settings.subtrees(),
        settings.conflictRules(),
        settings.bytesPerSecond(),
        job.paused());
  }

  final void print(Record result, String text) {
    printLine(json ? Json.text(result) : text);
  }
}
