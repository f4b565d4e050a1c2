package io.skerry.cli.admin;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the background jobs.
@Command(
    name = "list",
    header = "List background jobs.",
    description = "Use skerry health to see their progress.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry job list", "  skerry job list --json"})
public final class JobList implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  private final CommandContext context;

  public JobList(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    List<BackgroundJob> jobs = cluster.jobs();
    if (json) {
      context.terminal().line(Json.text(jobs.stream().map(JobList::json).toList()));
      return;
    }
    Table table = new Table("JOB", "STATE", "DESCRIPTION");
    jobs.forEach(job -> table.row(job.name(), state(job.pausedFor()), job.description()));
    table.print(context.terminal());
  }

  private static String state(Duration paused) {
    return paused.isZero() ? "enabled" : "paused for " + paused.plusMinutes(1).toMinutes() + " min";
  }

  private static Map<String, Object> json(BackgroundJob job) {
    return Json.object(
        "name",
        job.name(),
        "description",
        job.description(),
        "pausedSeconds",
        job.pausedFor().toSeconds());
  }
}
