package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ReportedSyncJob;
import io.skerry.client.admin.SyncJobs;
import io.skerry.client.config.ConfigurationException;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Removes a job, or only the cluster's record of one.
@Command(
    name = "remove",
    header = "Stop and remove a job, keeping the files on both sides.",
    footer = {
      "  skerry sync remove notes",
      "  skerry sync remove --id 0b0e7c1e-5d0a-4c56-9d3b-6f1f4a2c8e77 --as admin"
    })
final class SyncRemove extends JobSubcommand {
  @Parameters(paramLabel = "JOB", arity = "0..1", description = "Name or folder.")
  private Optional<String> operand = Optional.empty();

  @Option(
      names = "--id",
      paramLabel = "[USER/]ID",
      description =
          "Remove only the cluster's record of a job, such as one on a retired device."
              + " See sync status --all.")
  private Optional<String> id = Optional.empty();

  @Override
  void run() throws IOException {
    if (operand.isPresent() == id.isPresent()) {
      throw CommandException.usage("specify either a job or --id");
    }
    if (operand.isPresent()) {
      removeJob(operand.get());
    } else {
      AdminRunner.run(context(), cluster -> removeRecord(cluster.syncJobs(), id.orElseThrow()));
    }
  }

  private void removeJob(String nameOrFolder) throws IOException {
    Job job = find(nameOrFolder);
    jobs().remove(job);
    print(definition(job), "removed job " + job.name() + "; no files were deleted");
    try {
      jobs().removeReport(job);
    } catch (IOException | ConfigurationException e) {
      terminal()
          .error(
              "warning: the cluster may still list the job (%s); later, run: %s"
                  .formatted(
                      FailureReason.describe(e),
                      ShellCommand.of("%s sync remove --id %s", context().command(), job.id())));
    }
  }

  private void removeRecord(SyncJobs jobs, String key) throws IOException {
    List<ReportedSyncJob> matches =
        jobs.list().stream()
            .filter(job ->
                key.equals(job.status().id()) || key.equals(job.user() + "/" + job.status().id()))
            .toList();
    if (matches.isEmpty()) {
      throw CommandException.of(
          key + ": no such job (see: " + context().command() + " sync status --all)");
    }
    if (matches.size() > 1) {
      throw CommandException.of(key + ": several users have this job ID; specify USER/ID");
    }
    String user = matches.getFirst().user();
    SyncJobStatus job = matches.getFirst().status();
    jobs.remove(user, job.id());
    print(matches.getFirst(), "removed the record of job " + job.name() + " on " + job.device());
  }
}
