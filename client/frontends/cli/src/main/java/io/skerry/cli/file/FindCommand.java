package io.skerry.cli.file;

import io.skerry.cli.config.Glob;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TreeVisitor;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Finds files by name, type and size.
@Command(
    name = "find",
    header = "Search for files in directory trees.",
    footer = {
      "  skerry find /demo -name '*.jpg'",
      "  skerry find /demo -type f -size +100M",
      "  skerry find /demo -maxdepth 1 -type d --json"
    })
public final class FindCommand extends PathCommand {
  @Option(
      names = "-name",
      paramLabel = "PATTERN",
      description = "Match names against a glob with *, ? and [...].")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "-type",
      paramLabel = "f|d|l",
      description = "Match regular files (f), directories (d) or symbolic links (l).")
  private Optional<String> type = Optional.empty();

  @Option(
      names = "-size",
      paramLabel = "[+-]N[c|k|M|G]",
      description =
          "Match sizes greater than (+), less than (-) or equal to N units,"
              + " rounded up: bytes (c), KiB, MiB, GiB or, by default, 512-byte blocks.")
  private Optional<String> size = Optional.empty();

  @Option(
      names = "-maxdepth",
      paramLabel = "N",
      description = "Descend at most N levels below PATH.")
  private int maxDepth = Integer.MAX_VALUE;

  @Option(
      names = "-mindepth",
      paramLabel = "N",
      description = "Skip entries less than N levels below PATH.")
  private int minDepth;

  @Option(names = "-print0", description = "Terminate paths with NUL instead of a newline.")
  private boolean nul;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Directories to search.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    Predicate<FileStatus> filter = byName().and(byType()).and(bySize());
    return withJsonArray(
        json, () -> forEachPath(paths, (files, path) -> find(files, path, filter)));
  }

  private void find(FileSystem files, RemotePath path, Predicate<FileStatus> filter)
      throws IOException {
    TreeVisitor.Visitor print =
        (status, depth) -> {
          if (depth < minDepth || !filter.test(status)) {
            return;
          }
          if (json) {
            printJson(status);
          } else {
            terminal().out().print(terminal().sanitize(status.path()) + (nul ? '\0' : '\n'));
          }
        };
    new TreeVisitor(this, maxDepth, print).walk(files, files.stat(path.path()));
  }

  private Predicate<FileStatus> byName() {
    if (name.isEmpty()) {
      return status -> true;
    }
    Glob glob = new Glob(name.get());
    return status -> glob.matches(status.name());
  }

  private Predicate<FileStatus> byType() {
    return switch (type.orElse("")) {
      case "" -> status -> true;
      case "f" -> FileStatus::isRegular;
      case "d" -> FileStatus::isDirectory;
      case "l" -> FileStatus::isSymbolicLink;
      default ->
          throw CommandException.usage("find: -type must be f, d or l, not \"" + type.get() + '"');
    };
  }

  private Predicate<FileStatus> bySize() {
    if (size.isEmpty()) {
      return status -> true;
    }
    Matcher parts = Pattern.compile("([+-]?)([0-9]{1,18})([bcwkKMGT]?)").matcher(size.get());
    if (!parts.matches()) {
      throw CommandException.usage(
          "find: not a size: \"" + size.get() + "\"; expected [+-]N[c|k|M|G]");
    }
    long count = Long.parseLong(parts.group(2));
    long unit =
        switch (parts.group(3)) {
          case "", "b" -> FileStatus.BLOCK_BYTES;
          case "c" -> 1;
          case "w" -> 2;
          default -> Quantity.parseBytes("1" + parts.group(3));
        };
    return switch (parts.group(1)) {
      case "+" -> status -> Math.ceilDiv(status.size(), unit) > count;
      case "-" -> status -> Math.ceilDiv(status.size(), unit) < count;
      default -> status -> Math.ceilDiv(status.size(), unit) == count;
    };
  }
}
