package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ReportedSyncJob;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.sync.SyncStatus;
import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the status of jobs as the daemon or the cluster has recorded it.
@Command(
    name = "status",
    header = "Show the state, last success, backlog, errors and conflicts of jobs.",
    footer = {
      "  skerry sync status",
      "  skerry sync status notes --json",
      "  skerry sync status --all --as admin"
    })
final class SyncStatusCommand extends JobSubcommand {

  /// @param state as in [SyncJobStatus], or `stopped` if no daemon runs the job
  private record LocalStatus(
      Definition job,
      String state,
      Optional<Instant> lastSuccess,
      long pendingFiles,
      long pendingBytes,
      long errors,
      long conflicts,
      String message,
      boolean daemonRunning) {}

  @Parameters(paramLabel = "JOB", arity = "0..1", description = "Name or folder (default: all).")
  private Optional<String> operand = Optional.empty();

  @Option(
      names = "--all",
      description =
          "Ask the cluster for your jobs on all devices, and mark the overdue ones."
              + " Administrators and operators see the jobs of all users.")
  private boolean all;

  private final List<Record> objects = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();

  @Override
  void run() throws IOException {
    if (all && operand.isPresent()) {
      throw CommandException.usage("specify either a job or --all");
    }
    Table table = all ? clusterJobs() : localJobs();
    if (json()) {
      terminal().json(objects);
    } else {
      table.print(terminal());
      messages.forEach(this::printLine);
    }
  }

  private Table localJobs() throws IOException {
    List<Job> jobs = operand.isPresent() ? List.of(find(operand.get())) : listJobs();
    boolean running = !jobs.isEmpty() && checkDaemon();
    Table table = table("FOLDER");
    for (Job job : jobs) {
      SyncStatus recorded = jobs().status(job);
      SyncJobStatus status = job.toReport(recorded);
      String state = running || job.paused() ? FolderOptions.label(status.state()) : "stopped";
      objects.add(
          new LocalStatus(
              definition(job),
              state,
              recorded.lastSuccess(),
              status.pendingFiles(),
              status.pendingBytes(),
              status.errors(),
              status.conflicts(),
              recorded.message(),
              running));
      table.row(cells(status, state, job.settings().folder()));
      if (!recorded.message().isEmpty()) {
        messages.add(job.name() + ": " + recorded.message());
      }
    }
    return table;
  }

  private Table clusterJobs() throws IOException {
    Table table = table("REPORTED", "USER", "DEVICE", "PATH", "ID");
    try (Skerry client = new Connections(context()).open()) {
      for (ReportedSyncJob job : client.cluster().syncJobs().list()) {
        SyncJobStatus status = job.status();
        objects.add(job);
        String state = FolderOptions.label(status.state());
        table.row(
            cells(
                status,
                job.overdue() ? "overdue (" + state + ")" : state,
                ago(job.sinceLastReport()),
                job.user(),
                status.device(),
                status.path(),
                status.id()));
        if (!status.message().isEmpty()) {
          messages.add(status.name() + " on " + status.device() + ": " + status.message());
        }
      }
    }
    return table;
  }

  private static Table table(String... more) {
    Stream<String> shared =
        Stream.of("NAME", "STATE", "LAST SUCCESS", "PENDING", "BYTES", "ERRORS", "CONFLICTS");
    return new Table(Stream.concat(shared, Stream.of(more)).toArray(String[]::new));
  }

  private static Object[] cells(SyncJobStatus status, String state, Object... more) {
    Stream<Object> shared =
        Stream.of(
            status.name(),
            state,
            status.sinceLastSuccess().map(SyncStatusCommand::ago).orElse("never"),
            status.pendingFiles(),
            Quantity.formatBytes(status.pendingBytes()),
            status.errors(),
            status.conflicts());
    return Stream.concat(shared, Stream.of(more)).toArray();
  }

  private static String ago(Duration age) {
    if (age.toHours() >= 2) {
      return age.toDays() >= 2 ? age.toDays() + "d ago" : age.toHours() + "h ago";
    }
    return age.toMinutes() >= 2 ? age.toMinutes() + "m ago" : age.toSeconds() + "s ago";
  }
}
