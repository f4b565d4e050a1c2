package io.skerry.cli.sync;

import io.skerry.cli.shell.ExitCode;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Locates the retained files of a folder.
@Command(
    name = "kept",
    header = "Print the directory with the files that sync has replaced or deleted.",
    description = {"", "They remain there for 30 days, up to 1 GiB in total."},
    footer = {"  skerry sync kept notes", "  ls -R \"$(skerry sync kept notes)\""})
public final class SyncKept extends FolderSubcommand {
  @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = DIRECTORY_HELP)
  private String directory = ".";

  @Override
  public Integer call() throws IOException {
    Path folder = find(directory).folder();
    Path kept =
        FolderSync.keptDirectory(folder, context().processEnvironment())
            .orElseThrow(() -> notSynchronized(folder));
    terminal().line(kept.toString());
    return ExitCode.DONE;
  }
}
