package io.skerry.cli.history;

import picocli.CommandLine.Command;

/// Parent of the trash commands.
@Command(
    name = "trash",
    header = "List or restore deleted files, or empty the trash.",
    description = {
      "Entries expire after 30 days, unless changed with: skerry namespace set NAME trash=90d",
      "You see only entries that you would have permission to delete."
    },
    subcommands = {TrashList.class, TrashRestore.class, TrashEmpty.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry trash list /demo",
      "  skerry trash restore /demo/photos",
      "  skerry trash empty /demo/scratch"
    })
public final class TrashCommand {}
