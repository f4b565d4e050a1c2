package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the background jobs.
@Command(
    name = "list",
    header = "List background jobs.",
    description = "Use skerry health to see their progress.",
    footer = {"  skerry job list", "  skerry job list --json"})
public final class JobList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<BackgroundJob> jobs = cluster.jobs();
    if (json) {
      terminal().json(jobs);
      return;
    }
    Table table = new Table("JOB", "STATE", "DESCRIPTION");
    jobs.forEach(job -> table.row(job.name().label(), state(job), job.description()));
    table.print(terminal());
  }

  private static String state(BackgroundJob job) {
    if (job.pausedByRollback()) {
      return "paused by a rollback (see skerry health)";
    }
    Duration paused = job.pausedFor();
    return paused.isZero() ? "enabled" : "paused for " + paused.plusMinutes(1).toMinutes() + " min";
  }
}
