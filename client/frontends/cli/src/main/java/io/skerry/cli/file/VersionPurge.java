package io.skerry.cli.file;

import io.skerry.client.FileVersions;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Permanently deletes the history of a path.
@Command(
    name = "purge",
    header = "Permanently delete the earlier versions of a file.",
    description = {
      "If PATH is a deleted directory, deletes all versions below it. The current content,",
      "snapshots and the trash are not affected."
    },
    footer = {
      "  skerry version purge /demo/passwords.txt",
      "  skerry version purge /demo/deleted-directory"
    })
public final class VersionPurge extends VersionSubcommand {
  @Override
  void run(FileVersions versions, String path) throws IOException {
    printLine(
        path
            + (versions.purge(path) == 0
                ? ": no earlier versions"
                : ": history permanently deleted"));
  }
}
