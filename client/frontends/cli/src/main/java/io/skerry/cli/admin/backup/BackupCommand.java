package io.skerry.cli.admin.backup;

import io.skerry.cli.setup.BackupRecover;
import io.skerry.cli.setup.BackupRestore;
import picocli.CommandLine.Command;

/// Parent of the backup commands.
@Command(
    name = "backup",
    header = "Back up and restore files and metadata.",
    subcommands = {
      BackupCreate.class,
      BackupScheduleCommand.class,
      BackupList.class,
      BackupVerify.class,
      BackupRelease.class,
      BackupRecover.class,
      BackupRestore.class,
      BackupFinalizeRestore.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin backup schedule --store cold",
      "  skerry --as admin backup create --store cold",
      "  skerry --as admin backup list",
      "  skerry backup restore /backups/monday.skerry --master-key /safe/master.key \\",
      "         --dir new --metadata m1=10.0.0.1@a"
    })
public final class BackupCommand {}
