package io.skerry.cli.admin;

import picocli.CommandLine.Command;

/// Commands about what the cluster does by itself.
@Command(
    name = "job",
    header = "List what runs in the background, and pause it.",
    subcommands = {JobList.class, JobPause.class, JobResume.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry job list",
      "  skerry --as admin job pause balance 8h",
      "  skerry --as admin job resume balance"
    })
public final class JobCommand {}
