package io.skerry.cli.admin.workload;

import picocli.CommandLine.Command;

/// Parent of the workload commands.
@Command(
    name = "workload",
    header = "Let pods and CI jobs act as a user without a stored secret.",
    subcommands = {
      WorkloadBind.class,
      WorkloadList.class,
      WorkloadShow.class,
      WorkloadRevoke.class
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry workload bind --help", "  skerry workload list"})
public final class WorkloadCommand {}
