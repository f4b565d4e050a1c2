package io.skerry.cli.admin;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.json.Json;
import io.skerry.transfer.tree.RowSpool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Checks metadata consistency and data availability.
@Command(
    name = "fsck",
    header = "Check metadata consistency online; exit with 1 if problems are found.",
    description =
        "Verifies directory entries, inodes, chunk references and counters without changing"
            + " anything. Replicas are verified continuously in the background; see skerry health.",
    footer = {
      "  skerry --as admin fsck",
      "  skerry --as admin fsck /demo/photos        report on one directory tree",
      "  skerry --as admin fsck --data              list files that are unreadable now",
      "  skerry --as admin fsck --without site/b    list files that depend on site b"
    })
public final class FsckCommand extends Subcommand {

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Option(
      names = "--data",
      description =
          "List unreadable files instead: their data is only on nodes that are down, has no known"
              + " good replica, is missing or corrupt in its store, or its key"
              + " was erased.")
  private boolean checkData;

  @Option(
      names = "--without",
      paramLabel = "NODE",
      split = ",",
      description =
          "Like --data, but assume that these storage nodes or sites (site/SITE) are also down.")
  private List<String> without = new ArrayList<>();

  @Parameters(
      paramLabel = "PATH",
      arity = "0..1",
      description =
          "Report only on this file or tree, including its data, and on problems that have no path."
              + " Takes as long as a full check.")
  private Optional<String> path = Optional.empty();

  private final RowSpool jsonFindings = new RowSpool(RowSpool.DEFAULT_MEMORY_BYTES);
  private long findings;

  @Override
  public Integer call() throws IOException {
    Optional<RemotePath> tree = path.map(RemotePath::parse);
    try (jsonFindings) {
      int exitCode =
          AdminRunner.run(context(), tree.stream().toList(), skerry -> check(skerry, tree));
      return findings == 0 ? exitCode : ExitCode.FAILED;
    }
  }

  private void check(Skerry skerry, Optional<RemotePath> operand) throws IOException {
    Optional<RemotePath> tree =
        operand.isEmpty() ? operand : Optional.of(realPath(skerry.files(), operand.get()));
    Predicate<FsckFinding> inside =
        finding -> tree.isEmpty() || finding.isInside(tree.get().path());
    boolean dataOnly = checkData || !without.isEmpty();
    long rows = 0;
    if (!dataOnly) {
      // Include findings without a path: an orphan may have belonged to the tree.
      rows += skerry.cluster().fsck(reporter(inside.or(it -> !it.hasPath())));
    }
    if (dataOnly || tree.isPresent()) {
      rows += skerry.cluster().fsckData(without, reporter(inside));
    }
    if (json) {
      terminal().out().print("{\"rows\":" + rows + ",\"findings\":[");
      for (var all = jsonFindings.read(); all.hasNext(); ) {
        terminal()
            .out()
            .print(terminal().sanitize(all.next().getFirst()) + (all.hasNext() ? "," : ""));
      }
      printLine("]}");
    } else {
      printLine(rows + " rows checked, " + findings + " problems found");
    }
  }

  /// Findings use paths without symbolic links.
  private static RemotePath realPath(FileSystem files, RemotePath operand) throws IOException {
    return RemotePath.parse(Operands.realPath(files, Operands.single(files, operand).path()));
  }

  private Consumer<FsckFinding> reporter(Predicate<FsckFinding> filter) {
    return finding -> {
      if (!filter.test(finding)) {
        return;
      }
      findings++;
      if (json) {
        jsonFindings.add(List.of(Json.text(finding)));
      } else {
        printLine(finding.subject() + ": " + finding.description());
      }
    };
  }
}
