package io.skerry.cli.sync;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Table;
import io.skerry.sync.Conflict;
import java.io.IOException;
import java.util.List;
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
    return control(find(directory), folder -> print(folder.conflicts()));
  }

  private int print(List<Conflict> conflicts) {
    if (json) {
      terminal().json(conflicts);
    } else if (conflicts.isEmpty()) {
      terminal().note("no conflicts");
    } else {
      Table table = new Table("PATH", "LOCAL VERSION", "REMOTE VERSION");
      for (Conflict conflict : conflicts) {
        String other = conflict.copy().orElse("(in the cluster)");
        boolean local = conflict.copy().isPresent() && conflict.copyIsLocal();
        table.row(
            conflict.path(), local ? other : conflict.path(), local ? conflict.path() : other);
      }
      table.print(terminal());
    }
    return ExitCode.DONE;
  }
}
