package io.skerry.cli.history;

import picocli.CommandLine.Command;

/// Parent of the file version commands.
@Command(
    name = "version",
    header = "List, compare and restore earlier versions of a file.",
    description = {
      "An administrator enables versions with: skerry namespace set NAME versions=100",
      "For the version of this program, run: skerry --version"
    },
    subcommands = {
      VersionList.class,
      VersionCat.class,
      VersionDiffCommand.class,
      VersionRestore.class,
      VersionPurge.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry version list /demo/notes.txt",
      "  skerry version diff /demo/notes.txt 17-2",
      "  skerry version restore /demo/notes.txt 17-2"
    })
public final class VersionCommand {}
