package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.transfer.Progress;
import io.skerry.client.FileSystem;
import io.skerry.client.TreeRecall;
import io.skerry.proto.types.DataLocation;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Brings data back from external stores.
@Command(
    name = "recall",
    header = "Copy files from an external store back to local disks.",
    description =
        "Waits until the data of each file or directory tree is local. It then stays local for the"
            + " namespace's keep-local period, and at least a day. After Ctrl-C, copying"
            + " continues in the background. Reading a file does not require a recall.",
    footer = {
      "  skerry recall /demo/projects/2019",
      "  skerry recall -n /demo/projects/*      show where the data is"
    })
public final class RecallCommand extends PathCommand {
  private record Located(String path, DataLocation location) {}

  private record Recalled(String path, TreeRecall recall) {}

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only show where the data is.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, dryRun ? this::locate : this::recall));
  }

  private void locate(FileSystem files, RemotePath path) throws IOException {
    DataLocation location = files.dataLocation(path.path());
    if (json) {
      printJson(new Located(path.path(), location));
    } else {
      printLine(path.path() + ": " + location.summary());
    }
  }

  private void recall(FileSystem files, RemotePath path) throws IOException {
    TreeRecall result;
    try (Progress progress = Progress.of(terminal(), "recall", !json)) {
      result =
          files.recall(
              path.path(),
              it ->
                  progress.update(
                      it.recalledBytes(), it.recalledBytes() + it.remainingBytes(), path.path()));
    }
    if (json) {
      printJson(new Recalled(path.path(), result));
    } else if (result.recalledBytes() > 0) {
      printLine(path.path() + ": recalled " + Quantity.formatSize(result.recalledBytes()));
    } else if (result.damagedBytes() == 0 && result.inaccessible() == 0) {
      printLine(path.path() + ": already local");
    }
    if (result.inaccessible() > 0) {
      reportEntry(
          new IOException(
              "%s: skipped files and directories that you cannot read (%d)"
                  .formatted(path.path(), result.inaccessible())));
    }
    if (result.damagedBytes() > 0) {
      reportEntry(
          new IOException(
              "%s: %s has no intact copy; an administrator can list the files: skerry fsck --data"
                  .formatted(path.path(), Quantity.formatSize(result.damagedBytes()))));
    }
  }
}
