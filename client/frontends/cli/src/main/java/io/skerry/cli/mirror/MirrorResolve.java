package io.skerry.cli.mirror;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.Skerry;
import io.skerry.json.Json;
import io.skerry.sync.namespace.ConflictCopies;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Settles a conflict with ordinary file operations, which the link then propagates.
@Command(
    name = "resolve",
    header = "Settle a conflict.",
    description = "Works in any cluster where you can change the files, also during a partition.",
    footer = {"  skerry mirror resolve /data/plan.conflict-paris-1a2b3c4d.txt --keep copy"})
final class MirrorResolve extends Subcommand {

  private record Result(String copy, String kept) {}

  @Option(
      names = "--keep",
      required = true,
      paramLabel = "original|copy|both",
      description = "Delete the copy, move it over the original, or give it an ordinary name.")
  private String keep = "";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(paramLabel = "COPY", description = "A path from skerry mirror conflicts.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {

    ConflictCopies.Keep choice = FolderOptions.choice("--keep", keep, ConflictCopies.Keep.values());
    RemotePath copy = RemotePath.parse(operand);
    if (ConflictCopies.original(copy.path()).isEmpty()) {
      throw CommandException.usage(operand + ": not a conflict copy; see: skerry mirror conflicts");
    }
    String kept;
    try (Skerry skerry = new Connections(context()).open(List.of(copy))) {
      kept = ConflictCopies.resolve(skerry.files(), copy.path(), choice);
    }
    printLine(json ? Json.text(new Result(copy.path(), kept)) : "kept " + kept);
    return ExitCode.DONE;
  }
}
