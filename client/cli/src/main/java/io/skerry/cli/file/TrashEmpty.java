package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.client.FileSystem;
import io.skerry.client.TrashedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Permanently deletes trash entries.
@Command(
    name = "empty",
    header = "Permanently delete trash entries at or below a path.",
    description = {
      "Space is freed within seconds, or later for large trees. Only administrators can purge trees",
      "that other users deleted. To bypass the trash, use skerry rm --skip-trash."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry trash empty /demo", "  skerry trash empty /demo/scratch"})
public final class TrashEmpty implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Original paths of the deleted files.")
  private List<String> paths = List.of();

  private final CommandContext shell;

  public TrashEmpty(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() {
    return ForEachPath.run(shell, paths, this::empty);
  }

  private void empty(FileSystem files, RemotePath path) throws IOException {
    List<TrashedFile> found = new ArrayList<>();
    files.trash().list(path.path()).forEach(found::add);
    long went = files.trash().empty(path.names().getFirst(), found);
    shell.terminal().line(path + ": " + went + " permanently deleted");
  }
}
