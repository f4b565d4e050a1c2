package io.skerry.cli.snapshot;

import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotDiff;
import io.skerry.json.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists the differences between two states of a namespace.
@Command(
    name = "diff",
    header = "List created, modified, deleted and renamed paths.",
    description = {
      "The output is not sorted. Changes in directories that you cannot list are omitted."
    },
    footer = {
      "  skerry snapshot diff demo monday",
      "  skerry snapshot diff demo monday tuesday --json"
    })
public final class SnapshotDiffCommand extends SnapshotSubcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(index = "1", paramLabel = "FROM", description = "Snapshot to compare from.")
  private String from = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TO",
      description = "Snapshot to compare to (default: the live tree).")
  private Optional<String> to = Optional.empty();

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    SnapshotDiff diff = files.snapshots().diff(namespace, from, to);
    boolean first = true;
    while (terminal().outputFailure().isEmpty() && diff.hasNext()) {
      SnapshotDiff.Change change = diff.next();
      String kind = change.kind().name().toLowerCase(Locale.ROOT);
      if (json) {
        String text = Json.text(change);
        terminal().out().print((first ? "[" : ",") + terminal().sanitize(text));
      } else {
        printLine(
            "%-8s %s%s"
                .formatted(kind, change.from().map(it -> it + " -> ").orElse(""), change.path()));
      }
      first = false;
    }
    if (json) {
      printLine(first ? "[]" : "]");
    }
    if (diff.isIncomplete()) {
      terminal()
          .error(
              "warning: changes in directories that you cannot list, or whose paths are"
                  + " too long, are not shown");
    }
  }
}
