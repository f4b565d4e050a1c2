package io.skerry.cli.history;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Permanently deletes trash entries.
@Command(
    name = "empty",
    header = "Permanently delete trash entries at or below a path.",
    description = {
      "Space is freed within seconds, or later for large trees. Only their owner, the namespace's",
      "owner and administrators can purge files. To bypass the trash, use skerry rm --skip-trash.",
      "File versions and snapshots keep their copies; see skerry version purge."
    },
    footer = {"  skerry trash empty /demo", "  skerry trash empty /demo/scratch"})
public final class TrashEmpty extends PathCommand {
  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "Original paths of the deleted files.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    return forEachDeleted(paths, List.of(), this::empty);
  }

  private void empty(FileSystem files, RemotePath path) throws IOException {
    long purged = files.trash().empty(path.path());
    printLine(path + ": " + purged + " permanently deleted");
    if (files.trash().list(path.path()).iterator().hasNext()) {
      terminal().note("entries with other users' files stay in the trash");
    }
  }
}
