package io.skerry.cli.file;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TreeEntry;
import io.skerry.client.TreeUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the total size of directory trees.
@Command(
    name = "du",
    header = "Show the size of directory trees, excluding replication.",
    footer = {"  skerry du -sh /demo", "  skerry du -h /demo/photos"})
public final class DiskUsageCommand extends PathCommand {
  private static final long KIB = 1024;

  @Option(
      names = {"-h", "--human-readable"},
      description = "Print human-readable sizes, such as 1.5M.")
  private boolean human;

  @Option(
      names = {"-s", "--summarize"},
      description = "Print only the total for each PATH.")
  private boolean summary;

  @Option(
      names = {"-b", "--bytes"},
      description = "Print bytes instead of KiB.")
  private boolean bytes;

  @Option(names = "--json", description = "Print a JSON array of {path, bytes, files}.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  private final List<Map<String, Object>> results = new ArrayList<>();

  /// The total size and file count of a tree.
  private record Usage(long bytes, long files) {
    Usage plus(Usage other) {
      return new Usage(bytes + other.bytes, files + other.files);
    }
  }

  @Override
  public Integer call() {
    int exitCode = forEachPath(paths, this::measure);
    if (json) {
      terminal().json(results);
    }
    return exitCode;
  }

  private void measure(FileSystem files, RemotePath path) throws IOException {
    if (summary && !path.isRoot()) {
      TreeUsage sum = files.usage(path.path(), LinkPolicy.NO_FOLLOW);
      print(path.path(), new Usage(sum.bytes(), sum.files()));
      if (sum.inaccessible() > 0) {
        throw CommandException.of(
            path
                + ": total excludes directories that you cannot read ("
                + sum.inaccessible()
                + ")");
      }
      return;
    }
    FileStatus start = files.stat(path.path());
    Usage usage =
        start.isDirectory()
            ? usage(start, files.walk(start.path(), Integer.MAX_VALUE, /* withLocations= */ false))
            : new Usage(start.size(), 1);
    if (!start.isDirectory() || summary) {
      print(start.path(), usage);
    }
  }

  private Usage usage(FileStatus directory, Iterator<TreeEntry> entries) throws IOException {
    Usage sum = new Usage(0, 0);
    while (entries.hasNext()) {
      TreeEntry entry = entries.next();
      FileStatus status = entry.status();
      sum = sum.plus(status.isDirectory() ? subtreeUsage(entry) : new Usage(status.size(), 1));
    }
    if (!summary) {
      print(directory.path(), sum);
    }
    return sum;
  }

  /// Returns the usage of a subdirectory, or zero if it cannot be listed.
  private Usage subtreeUsage(TreeEntry directory) throws IOException {
    try {
      return usage(directory.status(), directory.entries());
    } catch (UncheckedIOException e) {
      reportOrRethrow(FailureReason.cause(e));
    } catch (IOException e) {
      reportOrRethrow(e);
    }
    return new Usage(0, 0);
  }

  private void print(String path, Usage usage) {
    if (json) {
      results.add(Json.object("path", path, "bytes", usage.bytes(), "files", usage.files()));
      return;
    }
    String size = Long.toString(bytes ? usage.bytes() : (usage.bytes() + KIB - 1) / KIB);
    printLine((human ? Quantity.formatBytes(usage.bytes()) : size) + '\t' + path);
  }
}
