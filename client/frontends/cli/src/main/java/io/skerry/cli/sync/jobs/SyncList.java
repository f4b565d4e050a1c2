package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/// Lists the definitions of the jobs.
@Command(
    name = "list",
    header = "List your sync jobs on this machine.",
    footer = {"  skerry sync list", "  skerry sync list --json"})
final class SyncList extends JobSubcommand {
  @Override
  void run() throws IOException {
    List<Job> jobs = listJobs();
    if (json()) {
      terminal().json(jobs.stream().map(JobSubcommand::definition).toList());
      return;
    }
    Table table = new Table("NAME", "FOLDER", "PATH", "IDENTITY", "DIRECTION", "SCHEDULE");
    for (Job job : jobs) {
      String schedule =
          job.every().map(every -> "every " + Quantity.formatDuration(every)).orElse("watch");
      table.row(
          job.name(),
          job.settings().folder(),
          job.settings().path(),
          job.selection().identity(),
          FolderOptions.label(job.settings().direction()),
          job.paused() ? schedule + " (paused)" : schedule);
    }
    table.print(terminal());
  }
}
