package io.skerry.cli.transfer;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.TreeClone;
import io.skerry.client.error.SkerryException;
import io.skerry.client.stats.TransferStatistics;
import io.skerry.json.Json;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.TransferListener;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// Prints the progress, errors and summary of a transfer. Thread-safe.
final class TransferReport implements TransferListener {
  private static final int MAX_RECORDED_MESSAGES = 1000;

  private record Summary(
      long files,
      long directories,
      long links,
      long skipped,
      long bytes,
      double seconds,
      long hedgedReads,
      long problemCount,
      List<String> problems,
      List<String> warnings,
      List<TransferStatistics.NodeTransfer> nodes,
      Optional<String> versionId) {}

  private record Entry(String source, String target) {}

  private final Terminal terminal;
  private final TransferOptions options;
  private final String verb;
  private final Progress progress;
  private final long start = System.nanoTime();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private long files;
  private long directories;
  private long links;
  private long skipped;
  private long bytes;
  private long problemCount;
  private Optional<String> versionId = Optional.empty();
  private boolean jsonStarted;
  private volatile Consumer<String> onDirectory = _ -> {};

  TransferReport(Terminal terminal, TransferOptions options, String verb) {
    this.terminal = terminal;
    this.options = options;
    this.verb = options.dryRun ? "would copy" : verb;
    progress =
        Progress.of(terminal, verb, !options.quiet && !options.json && !options.printsEntries());
  }

  /// Registers a consumer for the path of each new directory, called before it gets entries.
  void onDirectory(Consumer<String> consumer) {
    onDirectory = consumer;
  }

  @Override
  public synchronized void failed(Throwable failure) {
    boolean exists =
        failure instanceof FileAlreadyExistsException
            || (failure instanceof SkerryException remote
                && remote.errorCode() == ErrorCode.ALREADY_EXISTS);
    String line =
        FailureReason.describe(failure)
            + (exists && !options.force ? " (use -f to replace it)" : "");
    terminal.error(line);
    if (++problemCount <= MAX_RECORDED_MESSAGES) {
      problems.add(line);
    }
  }

  @Override
  public void linksEnded(String target) {
    warned(
        target
            + ": its share link has ended, because another file replaced it (--keep-share-links"
            + " keeps it next time)");
  }

  @Override
  public synchronized void warned(String message) {
    terminal.error("warning: " + message);
    if (warnings.size() < MAX_RECORDED_MESSAGES) {
      warnings.add(message);
    }
  }

  @Override
  public synchronized void copied(String source, String target, FileType type) {
    switch (type) {
      case DIRECTORY -> {
        directories++;
        onDirectory.accept(target);
      }
      case SYMBOLIC_LINK -> links++;
      default -> files++;
    }
    if (options.printsEntries() && options.json) {
      terminal.out().print(jsonStarted ? "," : "{\"entries\":[");
      terminal.out().print(terminal.sanitize(Json.text(new Entry(source, target))));
      jsonStarted = true;
    } else if (options.printsEntries()) {
      terminal.step("'" + source + "' -> '" + target + '\'');
    }
  }

  @Override
  public synchronized void cloned(TreeClone tree) {
    files += tree.files();
    directories += tree.directories();
    links += tree.others();
  }

  @Override
  public synchronized void skipped(String target) {
    skipped++;
  }

  @Override
  public void discovered(long size) {
    progress.addToTotal(size);
  }

  @Override
  public synchronized void advanced(long count, boolean transferred) {
    bytes += transferred ? count : 0;
    progress.advance(count);
  }

  /// Records the version that an in-place replacement created.
  synchronized void replaced(String id) {
    versionId = options.ifVersion.map(_ -> id);
  }

  synchronized boolean hasProblems() {
    return problemCount > 0;
  }

  /// Removes the progress bar.
  void close() {
    progress.close();
  }

  synchronized void printSummary(TransferStatistics statistics) {
    double seconds = (System.nanoTime() - start) / 1e9;
    if (options.json) {
      String opening = jsonStarted ? "]," : options.printsEntries() ? "{\"entries\":[]," : "{";
      terminal.line(opening + Json.text(summary(statistics, seconds)).substring(1));
      return;
    }
    if (options.quiet) {
      versionId.ifPresent(terminal::line);
    }
    if (options.quiet || (problemCount > 0 && files + directories + links + skipped == 0)) {
      return;
    }
    StringJoiner line = new StringJoiner(", ", verb + ' ', "");
    line.add(count(files, "file", "files"));
    if (directories + links > 0) {
      line.add(count(directories, "directory", "directories")).add(count(links, "link", "links"));
    }
    String rate =
        " in "
            + Quantity.formatSeconds(seconds)
            + " ("
            + Quantity.formatSize((long) (bytes / seconds))
            + "/s)";
    line.add(Quantity.formatSize(bytes) + (options.dryRun ? "" : rate));
    if (skipped > 0) {
      line.add(skipped + " already present");
    }
    if (problemCount > 0) {
      line.add(count(problemCount, "error", "errors"));
    }
    versionId.ifPresent(id -> line.add("version " + id));
    terminal.line(line.toString());
    if (options.statistics) {
      for (TransferStatistics.NodeTransfer node : statistics.nodes()) {
        terminal.line(
            String.format(
                Locale.ROOT,
                "  %s at site %s: read %d, written %d bytes",
                node.name(),
                node.site(),
                node.bytesRead(),
                node.bytesWritten()));
      }
      terminal.line(
          "  "
              + statistics.hedgedReads()
              + " hedged reads (sent to a second node because the first was slow)");
    }
  }

  private static String count(long number, String singular, String plural) {
    return number + " " + (number == 1 ? singular : plural);
  }

  private Summary summary(TransferStatistics statistics, double seconds) {
    return new Summary(
        files,
        directories,
        links,
        skipped,
        bytes,
        seconds,
        statistics.hedgedReads(),
        problemCount,
        problems,
        warnings,
        statistics.nodes(),
        versionId);
  }
}
