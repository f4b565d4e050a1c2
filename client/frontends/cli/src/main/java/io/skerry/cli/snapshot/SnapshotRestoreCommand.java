package io.skerry.cli.snapshot;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.transfer.restore.SnapshotRestore;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Restores a namespace, tree or file from a snapshot.
@Command(
    name = "restore",
    header = "Return a namespace, directory or file to its state in a snapshot.",
    description = {
      "Takes a safety snapshot, then undoes later changes and deletes newer entries. No data is"
          + " copied. Entries that change during the restore are kept and reported. To resume an"
          + " interrupted restore, repeat the command."
    },
    footer = {
      "  skerry snapshot restore demo monday --dry-run",
      "  skerry snapshot restore demo monday /demo/reports --yes"
    })
public final class SnapshotRestoreCommand extends Subcommand {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--dry-run", description = "List the changes without making them.")
  private boolean dryRun;

  @Option(
      names = "--reopen",
      description = "Also restore the modes of entries that have been made private since.")
  private boolean reopen;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Name of the namespace.")
  private String namespace = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the snapshot.")
  private String name = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PATH",
      description = "Absolute, or relative to the namespace (default: the whole namespace).")
  private String path = ".";

  @Override
  public Integer call() throws IOException {
    RemotePath root = SnapshotSubcommand.parseNamespace(namespace);
    RemotePath target = target(root);
    return AdminRunner.run(context(), List.of(root, target), skerry -> restore(skerry, target));
  }

  private RemotePath target(RemotePath root) {
    boolean absolute = path.isEmpty() || path.startsWith("/") || path.contains("://");
    RemotePath parsed = RemotePath.parse(absolute ? path : root + "/" + path);
    List<String> names = parsed.names().stream().filter(it -> !it.equals(".")).toList();
    if (names.isEmpty() || !names.getFirst().equals(root.name())) {
      throw CommandException.usage(path + ": not in the namespace " + root);
    }
    if (names.contains("..") || names.indexOf(".snapshots") == 1) {
      throw CommandException.usage(
          path + ": specify the live path, without \"..\" or \".snapshots\"");
    }
    return new RemotePath(parsed.cluster(), names, false);
  }

  private void restore(Skerry skerry, RemotePath target) throws IOException {
    List<String> names = target.names();
    SnapshotRestore restore =
        SnapshotRestore.of(skerry, names.getFirst(), name, names.subList(1, names.size()))
            .with(reopen ? SnapshotRestore.Access.MODES : SnapshotRestore.Access.KEEP_PRIVATE);
    if (!dryRun && !yes) {
      confirm(target);
    }
    RestoreReport report = new RestoreReport(terminal(), dryRun, json);
    try (report) {
      if (dryRun) {
        restore.dryRun(report);
      } else {
        restore.run(report);
      }
    }
    report.summarize(target.path(), name);
  }

  private void confirm(RemotePath target) throws IOException {
    if (!terminal().isInteractive()) {
      throw CommandException.of(
          "restoring "
              + target
              + " needs confirmation; use --yes, or --dry-run to see the changes");
    }
    terminal().note("Changes to " + target + " since snapshot " + name + " will be undone.");
    terminal().confirm("A safety snapshot keeps the present state.");
  }
}
