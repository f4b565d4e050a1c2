package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.OrderedPrefetcher;
import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists directories.
@Command(
    name = "ls",
    header = "List directories.",
    footer = {
      "  skerry ls /                 list namespaces",
      "  skerry ls -l /demo",
      "  skerry ls -lhR /demo/photos",
      "  skerry ls --json /demo"
    })
public final class ListCommand extends PathCommand {
  /// Number of subdirectories per level whose first page is prefetched.
  private static final int PAGES_AHEAD = 8;

  @Option(
      names = {"-l", "--long"},
      description = "Show mode, link count, owner, group, size and modification time.")
  private boolean detailed;

  @Option(
      names = {"-a", "--all"},
      description = "Include names that start with a dot.")
  private boolean all;

  @Option(
      names = {"-R", "--recursive"},
      description = "List subdirectories recursively.")
  private boolean recursive;

  @Option(
      names = {"-h", "--human-readable"},
      description = "Print human-readable sizes, such as 1.5M.")
  private boolean human;

  @Option(
      names = {"-d", "--directory"},
      description = "List directories themselves, not their contents.")
  private boolean directoryOnly;

  @Option(
      names = {"-t", "--time"},
      description = "Sort by modification time, newest first.")
  private boolean byTime;

  @Option(
      names = {"-S", "--size"},
      description = "Sort by size, largest first.")
  private boolean bySize;

  @Option(
      names = {"-r", "--reverse"},
      description = "Reverse the sort order.")
  private boolean reverse;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      paramLabel = "PATH",
      defaultValue = "/",
      description = "Files or directories to list (default: /).")
  private List<String> paths = List.of();

  private final List<Map<String, Object>> results = new ArrayList<>();
  private boolean first = true;

  @Override
  public Integer call() {
    int exitCode = forEachPath(paths, this::list);
    if (json) {
      terminal().json(results);
    }
    return exitCode;
  }

  private void list(FileSystem files, RemotePath path) throws IOException {
    if (directoryOnly || (detailed && !path.trailingSlash() && isLink(files, path))) {
      print(List.of(files.stat(path.path())), List.of(path.path()));
      return;
    }
    List<FileStatus> entries;
    try {
      entries = files.list(path.path()).toList();
    } catch (SkerryException e) {
      if (path.trailingSlash()
          || (e.errorCode() != ErrorCode.NOT_A_DIRECTORY && !isLink(files, path))) {
        throw e;
      }
      FileStatus status = files.stat(path.path());
      print(List.of(status), List.of(path.path()));
      return;
    }
    printDirectory(files, path, entries);
  }

  /// Returns whether the path is a symbolic link, even a dangling one.
  private static boolean isLink(FileSystem files, RemotePath path) {
    try {
      FileStatus status = files.stat(path.path());
      return status.isSymbolicLink();
    } catch (SkerryException e) {
      return false;
    }
  }

  private void printDirectory(FileSystem files, RemotePath path, List<FileStatus> entries)
      throws IOException {
    if (!json && (recursive || paths.size() > 1)) {
      printLine((first ? "" : "\n") + path.path() + ':');
      first = false;
    }
    List<FileStatus> visible = new ArrayList<>();
    for (FileStatus entry : entries) {
      if (all || !entry.name().startsWith(".")) {
        visible.add(entry);
      }
    }
    sort(visible);
    print(visible, visible.stream().map(FileStatus::name).toList());
    if (recursive) {
      try (OrderedPrefetcher subdirectories = new OrderedPrefetcher(PAGES_AHEAD)) {
        for (FileStatus entry : visible.stream().filter(FileStatus::isDirectory).toList()) {
          subdirectories.add(reportingInOrder(() -> prefetch(files, path.child(entry.name()))));
        }
      }
    }
  }

  private OrderedPrefetcher.Continuation prefetch(FileSystem files, RemotePath path)
      throws IOException {
    DirectoryListing listing = files.list(path.path());
    return () -> printDirectory(files, path, listing.toList());
  }

  private void sort(List<FileStatus> entries) {
    if (byTime) {
      entries.sort(Comparator.comparing(FileStatus::mtime).reversed());
    } else if (bySize) {
      entries.sort(Comparator.comparingLong(FileStatus::size).reversed());
    }
    if (reverse) {
      Collections.reverse(entries);
    }
  }

  private void print(List<FileStatus> entries, List<String> names) {
    if (json) {
      entries.forEach(entry -> results.add(StatusText.json(entry)));
    } else if (detailed) {
      StatusText.lines(entries, names, human).forEach(this::printLine);
    } else {
      names.forEach(this::printLine);
    }
  }
}
