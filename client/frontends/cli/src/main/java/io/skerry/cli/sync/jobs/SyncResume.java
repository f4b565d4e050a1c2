package io.skerry.cli.sync.jobs;

import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Resumes a job.
@Command(name = "resume", header = "Continue a paused job.", footer = "  skerry sync resume notes")
final class SyncResume extends JobSubcommand {
  @Parameters(paramLabel = "JOB", description = "Name or folder.")
  private String operand = "";

  @Override
  void run() throws IOException {
    Job job = jobs().setPaused(find(operand), false);
    print(definition(job), "resumed job " + job.name());
    if (!checkDaemon()) {
      report(job);
    }
  }
}
