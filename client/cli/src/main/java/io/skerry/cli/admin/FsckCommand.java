package io.skerry.cli.admin;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Examines the metadata.
@Command(
    name = "fsck",
    header = "Examine all metadata while the cluster goes on; exit code 1 if anything is wrong.",
    description =
        "Every name must lead to a file that knows it, every file to the chunks it has, and every"
            + " count must be right. Changes nothing. Copies on storage nodes are compared all the"
            + " time: see skerry health.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin fsck",
      "  skerry --as admin fsck /demo/photos        is all well with these?",
      "  skerry --as admin fsck --contents          which files cannot be read now",
      "  skerry --as admin fsck --without site/b    which could not if that site were lost"
    })
public final class FsckCommand implements Callable<Integer> {
  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Option(
      names = "--contents",
      description =
          "Instead, name the files with bytes that lie only on storage nodes that are down, of"
              + " which no good copy is known, or whose key was erased.")
  private boolean contents;

  @Option(
      names = "--without",
      paramLabel = "NODE",
      split = ",",
      description = "As --contents, if these were down, too: storage nodes, or site/SITE.")
  private List<String> without = new ArrayList<>();

  @Parameters(
      paramLabel = "PATH",
      arity = "0..1",
      description =
          "Tell only of this file or tree, and of faults that have no path; also of its contents,"
              + " as with --contents. It takes as long as for all files.")
  private String path = "";

  private final CommandContext shell;
  private final List<Object> kept = new ArrayList<>();
  private long findings;

  public FsckCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    Optional<RemotePath> tree =
        path.isEmpty() ? Optional.empty() : Optional.of(RemotePath.parse(path));
    int done = AsAdmin.run(shell, tree.stream().toList(), skerry -> examine(skerry, tree));
    return findings == 0 ? done : ExitCode.FAILED;
  }

  private void examine(Skerry skerry, Optional<RemotePath> tree) throws IOException {
    if (tree.isPresent()) {
      requireOwnName(skerry.files(), tree.get());
    }
    Predicate<FsckFinding> inside = finding -> tree.isEmpty() || lies(finding, tree.get());
    boolean contentsOnly = contents || !without.isEmpty();
    long rows = 0;
    if (!contentsOnly) {
      // What has lost its path may have had one in the tree.
      rows += skerry.cluster().examine(told(inside.or(it -> !it.subject().startsWith("/"))));
    }
    if (contentsOnly || tree.isPresent()) {
      rows += skerry.cluster().examineContents(without, told(inside));
    }
    if (json) {
      shell.terminal().line(Json.text(Json.object("rows", rows, "findings", kept)));
    } else {
      shell.terminal().line(rows + " rows examined, " + findings + " findings");
    }
  }

  /// Findings name files without symbolic links, so behind one all would seem well.
  private static void requireOwnName(FileSystem files, RemotePath tree) throws IOException {
    String way = "";
    for (String name : tree.names()) {
      way += '/' + name;
      if (files.stat(way).isSymbolicLink()) {
        throw CommandException.of(way + ": is a symbolic link; name what it leads to");
      }
    }
  }

  private static boolean lies(FsckFinding finding, RemotePath tree) {
    return tree.isRoot() || (finding.subject() + '/').startsWith(tree.path() + '/');
  }

  private Consumer<FsckFinding> told(Predicate<FsckFinding> wanted) {
    return finding -> {
      if (!wanted.test(finding)) {
        return;
      }
      findings++;
      if (json) {
        kept.add(Json.object("subject", finding.subject(), "what", finding.what()));
      } else {
        shell.terminal().line(finding.subject() + ": " + finding.what());
      }
    };
  }
}
