package io.skerry.cli.admin;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Resumes a paused background job.
@Command(
    name = "resume",
    header = "Resume a paused background job.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin job resume rebalance"})
public final class JobResume implements Callable<Integer> {
  @Parameters(paramLabel = "JOB", description = "Job name, as shown by skerry job list.")
  private String name = "";

  private final CommandContext context;

  public JobResume(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.pauseJob(name, Duration.ZERO);
          context.terminal().line("resumed " + name);
        });
  }
}
