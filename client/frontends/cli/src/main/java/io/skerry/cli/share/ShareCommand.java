package io.skerry.cli.share;

import picocli.CommandLine.Command;

/// Parent of the share commands.
@Command(
    name = "share",
    header = "Share directories and files with users or groups, or publish them with a link.",
    description = {
      "A share gives access to one directory tree or file, and to nothing else in its namespace.",
      "Members who may write can edit each other's files."
    },
    subcommands = {
      ShareAdd.class,
      ShareList.class,
      ShareRemove.class,
      ShareLink.class,
      ShareLinks.class,
      ShareRevoke.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry share add /data/team group:staff --write",
      "  skerry share list",
      "  skerry share remove /data/team user:bob",
      "  skerry share link /data/team/report.pdf"
    })
public final class ShareCommand {}
