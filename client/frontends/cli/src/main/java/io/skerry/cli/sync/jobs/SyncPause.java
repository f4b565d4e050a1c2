package io.skerry.cli.sync.jobs;

import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Pauses a job.
@Command(
    name = "pause",
    header = "Stop a job until it is resumed.",
    description = "Returns when the job has stopped. The pause outlasts restarts.",
    footer = "  skerry sync pause notes")
final class SyncPause extends JobSubcommand {
  @Parameters(paramLabel = "JOB", description = "Name or folder.")
  private String operand = "";

  @Override
  void run() throws IOException {
    Job job = jobs().setPaused(find(operand), true);
    print(definition(job), "paused job " + job.name());
    report(job);
  }
}
