package io.skerry.cli.history;

import io.skerry.client.FileVersions;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
      "  skerry version purge /demo/deleted-directory",
      "  skerry version purge -r /demo/scratch"
    })
public final class VersionPurge extends VersionSubcommand {
  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Purge every file at or below PATH, as far as you may.")
  private boolean recursive;

  @Override
  void run(FileVersions versions, String path) throws IOException {
    printLine(
        path
            + ((recursive ? versions.purgeTree(path) : versions.purge(path)) == 0
                ? ": no earlier versions"
                : recursive
                    ? ": permanently deleted the history that you may purge"
                    : ": history permanently deleted"));
  }
}
