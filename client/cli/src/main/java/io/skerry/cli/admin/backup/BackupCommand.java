package io.skerry.cli.admin.backup;

import io.skerry.cli.setup.BackupRestore;
import io.skerry.cli.setup.BackupSalvage;
import picocli.CommandLine.Command;

/// Commands about backups of the metadata.
@Command(
    name = "backup",
    header = "Back up the metadata, and restore it when the metadata servers are lost.",
    subcommands = {
      BackupCreate.class,
      BackupList.class,
      BackupRelease.class,
      BackupSalvage.class,
      BackupRestore.class,
      BackupAccept.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin backup create /backups/monday.skerry",
      "  skerry --as admin backup list",
      "  skerry backup restore /backups/monday.skerry --master-key /safe/master.key \\",
      "         --dir new --metadata m1=10.0.0.1@a"
    })
public final class BackupCommand {}
