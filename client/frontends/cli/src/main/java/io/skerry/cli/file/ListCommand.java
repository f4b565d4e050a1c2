package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.TaskResults;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.json.Json;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.tree.RowSpool;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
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

  /// Limits the prefetched pages of all levels together.
  private static final int MAX_PAGES_AHEAD = 24;

  /// Memory for the names of pending subdirectories. Level N gets 1/N of it.
  private static final int SUBDIRECTORY_BYTES = 4 << 20;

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

  @Option(names = "-S", description = "Sort by size, largest first.")
  private boolean bySize;

  @Option(
      names = {"-r", "--reverse"},
      description = "Reverse the sort order.")
  private boolean reverse;

  @Option(
      names = {"-s", "--size"},
      description = "Show the allocated space in KiB, and its total for each directory.")
  private boolean allocated;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      paramLabel = "PATH",
      defaultValue = "/",
      description = "Files or directories to list (default: /).")
  private List<String> paths = List.of();

  private boolean first = true;
  private int pagesAhead;

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, this::list));
  }

  private void list(FileSystem files, RemotePath path) throws IOException {
    if (directoryOnly || (detailed && !path.trailingSlash() && isLink(files, path))) {
      printFile(files.stat(path.path()), path.path());
      return;
    }
    DirectoryListing entries;
    try {
      entries = files.list(path.path());
    } catch (SkerryException e) {
      if (path.trailingSlash()
          || (e.errorCode() != ErrorCode.NOT_A_DIRECTORY && !isLink(files, path))) {
        throw e;
      }
      FileStatus status = files.stat(path.path());
      printFile(status, path.path());
      return;
    }
    printTree(files, path.path(), entries);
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

  private void printFile(FileStatus status, String name) {
    Columns columns = new Columns();
    columns.print(columns.format(status, name));
  }

  private void printTree(FileSystem files, String path, DirectoryListing entries)
      throws IOException {
    Deque<Level> stack = new ArrayDeque<>();
    try {
      stack.addLast(new Level(path, 1));
      printDirectory(stack.getLast(), entries);
      while (!stack.isEmpty() && canPrint()) {
        Optional<Subdirectory> next = stack.getLast().next(files);
        if (next.isEmpty()) {
          stack.removeLast().close();
        } else {
          stack.addLast(new Level(next.get().path(), stack.size() + 1));
          runEntry(() -> printDirectory(stack.getLast(), TaskResults.await(next.get().listing())));
        }
      }
    } finally {
      stack.forEach(Level::close);
    }
  }

  /// Prints entries as they arrive, unless sorting or alignment requires all of them.
  private void printDirectory(Level level, DirectoryListing entries) throws IOException {
    if (!json && (recursive || hasSeveralPaths())) {
      if (!first) {
        printLine("");
      }
      printLine(level.path + ':');
      first = false;
    }
    boolean deferred = byTime || bySize || reverse || (!json && (detailed || allocated));
    Columns columns = new Columns();
    // A row consists of the sort key, INODE/NAME if it is a subdirectory to list, and the columns.
    Consumer<List<String>> print =
        row -> {
          if (!row.get(1).isEmpty()) {
            level.names.add(List.of(row.get(1).split("/", 2)));
          }
          columns.print(row.subList(2, row.size()));
        };
    Comparator<List<String>> order = Comparator.comparing(List::getFirst);
    try (RowSpool rows =
        new RowSpool(RowSpool.DEFAULT_MEMORY_BYTES, reverse ? order.reversed() : order)) {
      runEntry(() -> formatRows(entries.iterator(), columns, deferred ? rows::add : print));
      if (allocated && !json) {
        printLine("total " + formatBlocks(columns.totalBlocks));
      }
      for (var sorted = rows.read(); canPrint() && sorted.hasNext(); ) {
        print.accept(sorted.next());
      }
    }
    level.remaining = level.names.read();
  }

  private void formatRows(
      Iterator<FileStatus> entries, Columns columns, Consumer<List<String>> rows) {
    for (long index = 0; canPrint() && entries.hasNext(); index++) {
      FileStatus entry = entries.next();
      if (all || !entry.name().startsWith(".")) {
        List<String> row = new ArrayList<>();
        row.add(sortKey(entry) + HexFormat.of().toHexDigits(index));
        row.add(recursive && entry.isDirectory() ? entry.inode() + "/" + entry.name() : "");
        row.addAll(columns.format(entry, entry.name()));
        rows.accept(row);
      }
    }
  }

  private String sortKey(FileStatus entry) {
    if (byTime) {
      Instant time = entry.mtime();
      return descending(time.getEpochSecond()) + descending(time.getNano());
    }
    return bySize ? descending(entry.size()) : "";
  }

  /// Encodes a signed number so that larger numbers sort first as text.
  private static String descending(long value) {
    return HexFormat.of().toHexDigits(value ^ Long.MAX_VALUE);
  }

  private String formatBlocks(long blocks) {
    return Quantity.formatUsage(blocks * FileStatus.BLOCK_BYTES, human);
  }

  /// Formats the entries of one directory and tracks the column widths.
  private final class Columns {
    /// The alignment of each column before the name: left, right or none.
    private final String alignment =
        json ? "" : (allocated ? "r" : "") + (detailed ? "-rllr-" : "");

    private final int[] widths = new int[alignment.length()];
    private long totalBlocks;

    List<String> format(FileStatus entry, String name) {
      if (json) {
        return List.of(Json.text(entry));
      }
      List<String> cells = new ArrayList<>();
      if (allocated) {
        totalBlocks += entry.blocks();
        cells.add(formatBlocks(entry.blocks()));
      }
      if (detailed) {
        cells.addAll(StatusText.columns(entry, human));
      }
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], cells.get(i).length());
      }
      cells.add(detailed ? name + entry.linkTarget().map(to -> " -> " + to).orElse("") : name);
      return cells;
    }

    void print(List<String> cells) {
      if (json) {
        printJsonText(cells.getFirst());
        return;
      }
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        int padding = widths[i] - cells.get(i).length();
        line.repeat(' ', alignment.charAt(i) == 'r' ? padding : 0).append(cells.get(i));
        line.repeat(' ', alignment.charAt(i) == 'l' ? padding : 0).append(' ');
      }
      printLine(line.append(cells.getLast()).toString());
    }
  }

  private record Subdirectory(String path, FutureTask<DirectoryListing> listing) {}

  /// A directory on the traversal stack, with the subdirectories that are still to be listed.
  private final class Level {
    private final String path;
    private final RowSpool names;
    private final Deque<Subdirectory> prefetched = new ArrayDeque<>();
    private Iterator<List<String>> remaining = Collections.emptyIterator();

    Level(String path, int depth) {
      this.path = path;
      this.names = new RowSpool(SUBDIRECTORY_BYTES / depth);
    }

    Optional<Subdirectory> next(FileSystem files) {
      while (remaining.hasNext()
          && prefetched.size() < (pagesAhead < MAX_PAGES_AHEAD ? PAGES_AHEAD : 1)) {
        List<String> entry = remaining.next();
        long inode = Long.parseLong(entry.getFirst());
        String child = (path.equals("/") ? "" : path) + '/' + entry.getLast();
        FutureTask<DirectoryListing> listing =
            new FutureTask<>(
                () -> files.list(path.equals("/") ? child : PinnedPath.of(child, inode)));
        Thread.ofPlatform().daemon().name("fetch").start(listing);
        prefetched.add(new Subdirectory(child, listing));
        pagesAhead++;
      }
      if (prefetched.isEmpty()) {
        return Optional.empty();
      }
      pagesAhead--;
      return Optional.of(prefetched.remove());
    }

    void close() {
      pagesAhead -= prefetched.size();
      names.close();
    }
  }
}
