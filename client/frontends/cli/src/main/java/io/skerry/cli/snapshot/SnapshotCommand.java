package io.skerry.cli.snapshot;

import picocli.CommandLine.Command;

/// Parent of the snapshot commands.
@Command(
    name = "snapshot",
    header = "Create, compare and restore snapshots of a namespace.",
    description = {
      "A snapshot is readable at /NAMESPACE/.snapshots/NAME.",
      "An administrator schedules snapshots with: skerry namespace set NAME snapshots-daily=7"
    },
    subcommands = {
      SnapshotCreate.class,
      SnapshotList.class,
      SnapshotDiffCommand.class,
      SnapshotRestoreCommand.class,
      SnapshotRename.class,
      SnapshotLock.class,
      SnapshotDelete.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry snapshot create demo monday",
      "  skerry snapshot list demo",
      "  skerry ls /demo/.snapshots/monday"
    })
public final class SnapshotCommand {}
