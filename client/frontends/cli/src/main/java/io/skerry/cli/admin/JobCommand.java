package io.skerry.cli.admin;

import io.skerry.cli.shell.CommandException;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Labeled;
import picocli.CommandLine.Command;

/// Parent of the background job commands.
@Command(
    name = "job",
    header = "List, pause and resume background jobs.",
    subcommands = {JobList.class, JobPause.class, JobResume.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry job list",
      "  skerry --as admin job pause rebalance 8h",
      "  skerry --as admin job resume rebalance"
    })
public final class JobCommand {
  static Job job(String name) {
    return Labeled.parse(Job.class, name)
        .orElseThrow(
            () -> CommandException.of("unknown job \"" + name + "\"; see: skerry job list"));
  }
}
