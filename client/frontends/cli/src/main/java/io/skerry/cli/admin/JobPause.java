package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Pauses a background job.
@Command(
    name = "pause",
    header = "Pause a background job.",
    description =
        "The job resumes automatically after DURATION. While repair is paused, missing replicas are"
            + " not restored; while gc is paused, the space of deleted files is not freed.",
    footer = {
      "  skerry --as admin job pause rebalance 8h",
      "  skerry --as admin job pause scrub 12h"
    })
public final class JobPause extends AdminCommand {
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

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.pauseJob(JobCommand.job(name), Quantity.parseDuration(duration));
    printLine(name + " is paused for " + duration);
  }
}
