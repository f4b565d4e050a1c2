package io.skerry.cli.admin;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Quantity;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Pauses a background job.
@Command(
    name = "pause",
    header = "Pause a background job.",
    description =
        "The job resumes automatically after DURATION. While repair is paused, missing replicas are"
            + " not restored; while gc is paused, the space of deleted files is not freed.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin job pause rebalance 8h",
      "  skerry --as admin job pause scrub 12h"
    })
public final class JobPause implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "JOB",
      description = "Job name, as shown by skerry job list.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "DURATION",
      description = "Length of the pause, such as 30m or 8h (maximum: 7d).")
  private String duration = "";

  private final CommandContext context;

  public JobPause(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.pauseJob(name, Quantity.parseDuration(duration));
          context.terminal().line(name + " is paused for " + duration);
        });
  }
}
