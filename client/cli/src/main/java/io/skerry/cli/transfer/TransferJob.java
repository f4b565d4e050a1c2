package io.skerry.cli.transfer;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.parallel.ParallelTraversal;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.TreeClone;
import io.skerry.client.error.SkerryException;
import io.skerry.client.stats.TransferStatistics;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/// Coordinates the threads, counters and errors of one `put`, `get` or `cp`.
///
/// Errors are printed as they occur. The transfer skips the affected file and continues, unless the
/// error is fatal, such as an unavailable or full cluster.
final class TransferJob {
  private static final int PROBLEMS_KEPT = 1000;

  /// Bounds memory: each traversal thread holds a listing page or an open directory per tree level.
  private static final int MAX_DESCENTS = 8;

  /// A unit of work.
  interface Step {
    void run() throws IOException;
  }

  private final CommandContext shell;
  private final TransferOptions options;
  private final String verb;
  private final TransferPool workers;
  private final ParallelTraversal descents;
  private final Progress progress;
  private final long start = System.nanoTime();
  private final AtomicLong files = new AtomicLong();
  private final AtomicLong directories = new AtomicLong();
  private final AtomicLong links = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong problemCount = new AtomicLong();
  private final List<String> problems = new ArrayList<>();
  private final List<Step> afterFiles = new ArrayList<>();
  private final Deque<Step> atEnd = new ArrayDeque<>();
  private volatile boolean stopped;

  TransferJob(CommandContext shell, TransferOptions options, String verb) {
    this.shell = shell;
    this.options = options;
    this.verb = verb;
    this.workers = new TransferPool(options.parallel());
    this.descents = new ParallelTraversal(Math.min(options.parallel() - 1, MAX_DESCENTS));
    this.progress = Progress.of(shell.terminal(), verb, !options.quiet() && !options.json());
  }

  TransferOptions options() {
    return options;
  }

  /// Returns whether a fatal error or an interrupt has stopped the transfer.
  boolean stopped() {
    return stopped;
  }

  /// Submits a file copy to the thread pool.
  ///
  /// @param label the line that `--verbose` prints on success
  void file(String copied, long size, Step copy) {
    progress.planned(size);
    hand(() -> attempt(told(copied, copy), files));
  }

  private void hand(Runnable work) {
    try {
      workers.add(work);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
  }

  /// Counts a directory that was created or already existed.
  void directoryMade() {
    directories.incrementAndGet();
  }

  /// Counts the entries of a tree that the server has cloned.
  void tree(TreeClone made) {
    files.addAndGet(made.files());
    directories.addAndGet(made.directories());
    links.addAndGet(made.others());
  }

  /// Submits the creation of a link to the thread pool.
  void link(String copied, Step make) {
    hand(() -> attempt(told(copied, make), links));
  }

  /// Formats a source and target as `cp -v` does.
  static String named(Object source, Object target) {
    return "'" + source + "' -> '" + target + '\'';
  }

  /// Wraps a step so that, with `--verbose`, it prints its label on success.
  private Step told(String copied, Step step) {
    if (!options.verbose()) {
      return step;
    }
    return () -> {
      step.run();
      synchronized (this) {
        shell.terminal().step(copied);
      }
    };
  }

  /// Traverses one source argument and waits for the traversal, because the next source may have
  /// the same target.
  void source(Step step) {
    other(step);
    try {
      descents.drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
  }

  /// Traverses a directory, possibly on another thread. Call only from within [#runSource].
  void descend(Step step) {
    descents.run(() -> other(step));
  }

  /// Runs a step on the calling thread without counting it.
  void other(Step step) {
    attempt(step, new AtomicLong());
  }

  /// Schedules a step to run on the pool, in any order, after all files are copied.
  synchronized void afterFiles(Step step) {
    afterFiles.add(step);
  }

  /// Schedules a final step. Final steps run in reverse order of submission.
  synchronized void atEnd(Step step) {
    atEnd.push(step);
  }

  void moved(long count) {
    bytes.addAndGet(count);
    progress.moved(count);
  }

  private void attempt(Step step, AtomicLong counter) {
    if (stopped) {
      return;
    }
    try {
      step.run();
      counter.incrementAndGet();
    } catch (IOException | CommandException e) {
      problem(FailureReason.line(e));
      stopped |= e instanceof SkerryException remote && hopeless(remote);
    } catch (RuntimeException | VirtualMachineError e) {
      // Otherwise the thread would die silently and an incomplete transfer would appear successful.
      problem(FailureReason.line(e));
    }
  }

  private static boolean hopeless(SkerryException failure) {
    return switch (failure.errorCode()) {
      case UNAVAILABLE, NO_SPACE, NOT_ENOUGH_COPIES, UNAUTHENTICATED, WRONG_CLUSTER -> true;
      default -> false;
    };
  }

  /// Prints and counts an error, unless the transfer has stopped.
  synchronized void problem(String line) {
    if (stopped) {
      return;
    }
    problemCount.incrementAndGet();
    shell.terminal().error(line);
    if (problems.size() < PROBLEMS_KEPT) {
      problems.add(line);
    }
  }

  /// Waits for all copies, runs the deferred steps and returns the exit code.
  int finish() {
    try {
      workers.drain();
      for (Step step : afterFiles) {
        hand(() -> other(step));
      }
      workers.finish();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
    while (!atEnd.isEmpty()) {
      Step step = atEnd.pop();
      other(step);
    }
    progress.close();
    return problemCount.get() == 0 && !stopped ? ExitCode.DONE : ExitCode.FAILED;
  }

  void summary(TransferStatistics statistics) {
    double seconds = (System.nanoTime() - start) / 1e9;
    Terminal terminal = shell.terminal();
    if (options.json()) {
      terminal.line(Json.text(json(statistics, seconds)));
      return;
    }
    if (options.quiet()) {
      return;
    }
    String failed = problemCount.get() == 0 ? "" : ", " + problemCount.get() + " errors";
    terminal.line(
        String.format(
            Locale.ROOT,
            "%s %d files, %d directories, %d links, %s in %s (%s/s)%s",
            verb,
            files.get(),
            directories.get(),
            links.get(),
            Quantity.ofBytes(bytes.get()),
            Quantity.seconds(seconds),
            Quantity.ofBytes((long) (bytes.get() / Math.max(seconds, 1e-3))),
            failed));
    if (options.statistics()) {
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
          "  " + statistics.hedgedReads() + " hedged reads (sent to a second node because the first was slow)");
    }
  }

  private Object json(TransferStatistics statistics, double seconds) {
    List<Object> nodes = new ArrayList<>();
    for (TransferStatistics.NodeTransfer node : statistics.nodes()) {
      nodes.add(
          Json.object(
              "node", node.name(),
              "site", node.site(),
              "bytesRead", node.bytesRead(),
              "bytesWritten", node.bytesWritten()));
    }
    return Json.object(
        "files", files.get(),
        "directories", directories.get(),
        "links", links.get(),
        "bytes", bytes.get(),
        "seconds", seconds,
        "hedgedReads", statistics.hedgedReads(),
        "problemCount", problemCount.get(),
        "problems", List.copyOf(problems),
        "nodes", nodes);
  }
}
