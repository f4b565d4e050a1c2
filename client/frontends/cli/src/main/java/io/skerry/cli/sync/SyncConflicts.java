package io.skerry.cli.sync;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists the unresolved conflicts of a folder.
@Command(
    name = "conflicts",
    header = "List unresolved conflicts. Works offline.",
    footer = "  skerry sync conflicts notes")
public final class SyncConflicts extends FolderSubcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = DIRECTORY_HELP)
  private String directory = ".";

  @Override
  public Integer call() throws IOException {
    return execute(find(directory), new FolderRequest(FolderRequest.Action.CONFLICTS, "", json));
  }
}
