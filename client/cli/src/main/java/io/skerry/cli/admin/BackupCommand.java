package io.skerry.cli.admin;

import picocli.CommandLine.Command;

/// Commands about backups of the metadata.
@Command(
    name = "backup",
    header = "Back up the metadata, and restore it when the metadata servers are lost.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin backup create /backups/monday.skerry",
      "  skerry --as admin backup list",
      "  skerry backup restore /backups/monday.skerry --master-key /safe/master.key \\",
      "         --dir new --metadata m1=10.0.0.1@a"
    })
public final class BackupCommand {}
