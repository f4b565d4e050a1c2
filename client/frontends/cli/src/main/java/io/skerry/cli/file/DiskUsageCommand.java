package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TreeVisitor;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TreeUsage;
import io.skerry.client.spi.PinnedPath;
import io.skerry.transfer.tree.IdSet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the total size of directory trees.
@Command(
    name = "du",
    header = "Show the size of directory trees, excluding replication.",
    footer = {"  skerry du -sh /demo", "  skerry du -h /demo/photos"})
public final class DiskUsageCommand extends PathCommand {

  private record Result(String path, long bytes, long files, long allocatedBytes) {}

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
      description = "Print apparent sizes in bytes.")
  private boolean bytes;

  @Option(
      names = "--apparent-size",
      description = "Print file sizes, including holes, instead of allocated space.")
  private boolean apparent;

  @Option(
      names = {"-l", "--count-links"},
      description = "Count a file every time it is found, instead of once.")
  private boolean countLinks;

  @Option(
      names = "--json",
      description = "Print a JSON array of {path, bytes, files, allocatedBytes}.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  /// The inodes of the operands and hard-linked files counted so far, by namespace.
  private final Map<String, IdSet> counted = new HashMap<>();

  /// The real paths of the operands counted so far: `DIR/` for a directory, and one `DIR/.` for all
  /// other operands in a directory.
  private final NavigableSet<String> operands = new TreeSet<>();

  // Consecutive operands usually share their parent.
  private String lastParent = "/";
  private String lastRealParent = "/";

  /// The totals of a tree.
  private record Usage(long bytes, long blocks, long files) {
    Usage plus(Usage other) {
      return new Usage(bytes + other.bytes, blocks + other.blocks, files + other.files);
    }
  }

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, this::measure));
  }

  private void measure(FileSystem files, RemotePath path) throws IOException {
    FileStatus start = files.stat(path.path());
    String real = realPath(files, start);
    if (!countLinks && isInsideEarlierOperand(real)) {
      return;
    }
    String next = operands.ceiling(real);
    boolean containsEarlierOperand = next != null && next.startsWith(real);
    if (summary && start.isDirectory() && !path.isRoot() && !containsEarlierOperand) {
      sumOnServer(files, start);
    } else {
      new TreeVisitor(this, Integer.MAX_VALUE, new Totals()).walk(files, start);
    }
    operands.add(
        start.isDirectory()
            ? real
            : real.substring(0, real.lastIndexOf('/', real.length() - 2)) + "/.");
    countedIn(start).add(start.inode());
  }

  /// Resolves all links but a final one, and appends a slash.
  private String realPath(FileSystem files, FileStatus entry) throws IOException {
    String parent = entry.path().substring(0, entry.path().lastIndexOf('/') + 1);
    if (!parent.equals(lastParent)) {
      lastRealParent = Operands.realPath(files, parent);
      lastParent = parent;
    }
    return (lastRealParent + '/' + entry.name() + '/').replaceAll("/+", "/");
  }

  private boolean isInsideEarlierOperand(String real) {
    for (int slash = 0; slash >= 0; slash = real.indexOf('/', slash + 1)) {
      if (operands.contains(real.substring(0, slash + 1))) {
        return true;
      }
    }
    return false;
  }

  private IdSet countedIn(FileStatus entry) {
    return counted.computeIfAbsent(entry.path().split("/", 3)[1], _ -> new IdSet());
  }

  private void sumOnServer(FileSystem files, FileStatus start) throws IOException {
    IdSet inodes = countedIn(start);
    TreeUsage sum =
        files.usage(
            PinnedPath.of(start), LinkPolicy.NO_FOLLOW, inode -> countLinks || inodes.add(inode));
    print(start.path(), new Usage(sum.bytes(), sum.blocks(), sum.files()));
    if (sum.inaccessible() > 0) {
      // The server only counts these directories; a traversal reports their names.
      new TreeVisitor(this, Integer.MAX_VALUE, (_, _) -> {}).walk(files, start);
      reportEntry(
          new IOException(
              start.path()
                  + ": total excludes directories that you cannot read ("
                  + sum.inaccessible()
                  + ")"));
    }
  }

  /// Sums a tree and prints its directories in post-order.
  private final class Totals implements TreeVisitor.Visitor {
    private final Deque<Usage> stack = new ArrayDeque<>();

    @Override
    public boolean skip(FileStatus status) {
      return !countLinks && countedIn(status).contains(status.inode());
    }

    @Override
    public void visit(FileStatus status, int depth) {
      boolean file = !status.isDirectory();
      if (file && status.links() > 1) {
        countedIn(status).add(status.inode());
      }
      stack.push(new Usage(file ? status.size() : 0, status.blocks(), file ? 1 : 0));
    }

    @Override
    public void leave(FileStatus status, int depth) {
      Usage usage = stack.pop();
      if (depth == 0 || (status.isDirectory() && !summary)) {
        print(status.path(), usage);
      }
      if (depth > 0) {
        stack.push(stack.pop().plus(usage));
      }
    }
  }

  private void print(String path, Usage usage) {
    long allocated = usage.blocks() * FileStatus.BLOCK_BYTES;
    if (json) {
      printJson(new Result(path, usage.bytes(), usage.files(), allocated));
      return;
    }
    long size = apparent || bytes ? usage.bytes() : allocated;
    terminal()
        .fields(bytes && !human ? Long.toString(size) : Quantity.formatUsage(size, human), path);
  }
}
