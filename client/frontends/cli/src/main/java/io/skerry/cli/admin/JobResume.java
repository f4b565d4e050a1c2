package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Resumes a paused background job.
@Command(
    name = "resume",
    header = "Resume a paused background job.",
    footer = {"  skerry --as admin job resume rebalance"})
public final class JobResume extends AdminCommand {
  @Parameters(paramLabel = "JOB", description = "Job name, as shown by skerry job list.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.pauseJob(JobCommand.job(name), Duration.ZERO);
    printLine("resumed " + name);
  }
}
