package io.skerry.cli.file;

import picocli.CommandLine.Command;

/// Commands about what was removed.
@Command(
    name = "trash",
    header = "List what was removed, bring it back, or remove it for good.",
    description = {
      "Namespaces keep what is removed for as long as an administrator says: skerry namespace",
      "set NAME trash=7d. You see what you could remove yourself."
    },
    subcommands = {TrashList.class, TrashRestore.class, TrashEmpty.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry trash list /demo",
      "  skerry trash restore /demo/photos",
      "  skerry trash empty /demo/scratch"
    })
public final class TrashCommand {}
