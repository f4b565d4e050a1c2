package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CommandException;
import io.skerry.syncdaemon.jobs.Job;
import io.skerry.syncdaemon.jobs.JobLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints a job's log.
@Command(
    name = "log",
    header = "Print the recent changes, conflicts and errors of a job.",
    description = "With --json, prints one object per line.",
    footer = {"  skerry sync log notes", "  skerry sync log -f -n 10 ~/notes"})
final class SyncLog extends JobSubcommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private record Entry(Optional<String> time, Optional<String> level, String message) {}

  @Parameters(
      paramLabel = "JOB",
      arity = "0..1",
      description = "Name or folder; optional if there is only one job.")
  private Optional<String> operand = Optional.empty();

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Print only the last N lines.")
  private int count = Integer.MAX_VALUE;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep printing new lines.")
  private boolean follow;

  @Override
  void run() throws IOException {
    if (count < 0) {
      throw CommandException.usage("--lines must not be negative");
    }
    List<Job> jobs = operand.isPresent() ? List.of(find(operand.get())) : listJobs();
    if (jobs.size() != 1) {
      throw CommandException.usage("specify a job (see: " + context().command() + " sync list)");
    }
    String name = jobs.getFirst().name();
    JobLog.Cursor cursor = jobs().log(jobs.getFirst());
    List<String> lines = cursor.next();
    lines.stream().skip(Math.max(0, lines.size() - count)).forEach(this::printEntry);
    try {
      while (follow && !terminal().hasOutputError() && jobs().contains(name)) {
        Thread.sleep(POLL_INTERVAL);
        cursor.next().forEach(this::printEntry);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void printEntry(String line) {
    String[] parts = line.split(" ", 3);
    print(
        parts.length == 3
            ? new Entry(Optional.of(parts[0]), Optional.of(parts[1]), parts[2])
            : new Entry(Optional.empty(), Optional.empty(), line),
        line);
  }
}
