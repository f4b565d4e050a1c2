package io.skerry.cli.mirror;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.sync.internal.plan.ConflictName;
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
  private enum Choice {
    ORIGINAL,
    COPY,
    BOTH
  }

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

    Choice choice = FolderOptions.choice("--keep", keep, Choice.values());
    RemotePath copy = RemotePath.parse(operand);
    String original =
        ConflictName.original(copy.path())
            .orElseThrow(
                () ->
                    CommandException.usage(
                        operand + ": not a conflict copy; see: skerry mirror conflicts"));
    String kept = choice == Choice.BOTH ? ConflictName.settled(copy.path()) : original;
    try (Skerry skerry = new Connections(context()).open(List.of(copy))) {
      FileSystem files = skerry.files();
      if (choice != Choice.BOTH
          && files.stat(copy.path()).isDirectory()
          && files.exists(original)) {
        throw CommandException.of(
            copy.path() + " is a directory; keep both, or combine them with skerry mv and rm");
      }
      // Anyone who can create a file in the directory can name it like a conflict copy.
      if (choice == Choice.COPY
          && files.exists(original)
          && files.stat(original).uid() != files.stat(copy.path()).uid()) {
        throw CommandException.of(
            original + " and its copy have different owners; keep both, or use skerry mv");
      }
      if (choice != Choice.ORIGINAL) {
        files.rename(copy.path(), kept, choice == Choice.COPY);
      } else if (files.exists(original)) {
        files.delete(copy.path());
      } else {
        throw CommandException.of(
            original + " does not exist; use --keep copy, or delete the copy with skerry rm");
      }
    }
    printLine(json ? Json.text(Json.object("copy", copy.path(), "kept", kept)) : "kept " + kept);
    return ExitCode.DONE;
  }
}
