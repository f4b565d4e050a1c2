package io.skerry.cli.mirror;

import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TreeVisitor;
import io.skerry.sync.namespace.ConflictCopies;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Finds conflict copies.
@Command(
    name = "conflicts",
    header = "List the conflict copies in a directory tree.",
    description = "Walks the tree in this cluster. Needs only permission to list it.",
    footer = {"  skerry mirror conflicts /data"})
final class MirrorConflicts extends PathCommand {

  private record Conflict(String path, String copy) {}

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", description = "A namespace, or a directory in it.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {

    return withJsonArray(
        json,
        () ->
            forEachPath(
                List.of(operand.contains("/") ? operand : "/" + operand),
                (files, path) ->
                    new TreeVisitor(this, Integer.MAX_VALUE, (status, _) -> print(status.path()))
                        .walk(files, files.stat(path.path()))));
  }

  private void print(String copy) {
    Optional<String> original = ConflictCopies.original(copy);
    if (original.isPresent() && json) {
      printJson(new Conflict(original.get(), copy));
    } else if (original.isPresent()) {
      printLine(copy);
    }
  }
}
