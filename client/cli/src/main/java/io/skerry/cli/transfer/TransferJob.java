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
  private static final int MAX_RECORDED_ERRORS = 1000;

  /// Bounds memory: each traversal thread holds a listing page or an open directory per tree level.
  private static final int MAX_TRAVERSAL_THREADS = 8;

  /// A unit of work.
  interface Step {
    void run() throws IOException;
  }

  private final CommandContext context;
  private final TransferOptions options;
  private final String verb;
  private final TransferPool workers;
  private final ParallelTraversal traversal;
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

  TransferJob(CommandContext context, TransferOptions options, String verb) {
    this.context = context;
    this.options = options;
    this.verb = verb;
    this.workers = new TransferPool(options.parallel());
    this.traversal = new ParallelTraversal(Math.min(options.parallel() - 1, MAX_TRAVERSAL_THREADS));
    this.progress = Progress.of(context.terminal(), verb, !options.quiet() && !options.json());
  }

  TransferOptions options() {
    return options;
  }

  /// Returns whether a fatal error or an interrupt has stopped the transfer.
  boolean isStopped() {
    return stopped;
  }

  /// Submits a file copy to the thread pool.
  ///
  /// @param label the line that `--verbose` prints on success
  void submitFile(String label, long size, Step copy) {
    progress.addToTotal(size);
    submit(() -> attempt(withVerboseOutput(label, copy), files));
  }

  private void submit(Runnable work) {
    try {
      workers.add(work);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
  }

  /// Counts a directory that was created or already existed.
  void countDirectory() {
    directories.incrementAndGet();
  }

  /// Counts the entries of a tree that the server has cloned.
  void countClonedTree(TreeClone clone) {
    files.addAndGet(clone.files());
    directories.addAndGet(clone.directories());
    links.addAndGet(clone.others());
  }

  /// Submits the creation of a link to the thread pool.
  void submitLink(String label, Step create) {
    submit(() -> attempt(withVerboseOutput(label, create), links));
  }

  /// Formats a source and target as `cp -v` does.
  static String label(Object source, Object target) {
    return "'" + source + "' -> '" + target + '\'';
  }

  /// Wraps a step so that, with `--verbose`, it prints its label on success.
  private Step withVerboseOutput(String label, Step step) {
    if (!options.verbose()) {
      return step;
    }
    return () -> {
      step.run();
      synchronized (this) {
        context.terminal().step(label);
      }
    };
  }

  /// Traverses one source argument and waits for the traversal, because the next source may have
  /// the same target.
  void runSource(Step step) {
    runInline(step);
    try {
      traversal.drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
  }

  /// Traverses a directory, possibly on another thread. Call only from within [#runSource].
  void descend(Step step) {
    traversal.run(() -> runInline(step));
  }

  /// Runs a step on the calling thread without counting it.
  void runInline(Step step) {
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

  void countBytes(long count) {
    bytes.addAndGet(count);
    progress.advance(count);
  }

  private void attempt(Step step, AtomicLong counter) {
    if (stopped) {
      return;
    }
    try {
      step.run();
      counter.incrementAndGet();
    } catch (IOException | CommandException e) {
      reportError(FailureReason.describe(e));
      stopped |= e instanceof SkerryException remote && isFatal(remote);
    } catch (RuntimeException | VirtualMachineError e) {
      // Otherwise the thread would die silently and an incomplete transfer would appear successful.
      reportError(FailureReason.describe(e));
    }
  }

  private static boolean isFatal(SkerryException failure) {
    return switch (failure.errorCode()) {
      case UNAVAILABLE, NO_SPACE, NOT_ENOUGH_REPLICAS, UNAUTHENTICATED, WRONG_CLUSTER -> true;
      default -> false;
    };
  }

  /// Prints and counts an error, unless the transfer has stopped.
  synchronized void reportError(String line) {
    if (stopped) {
      return;
    }
    problemCount.incrementAndGet();
    context.terminal().error(line);
    if (problems.size() < MAX_RECORDED_ERRORS) {
      problems.add(line);
    }
  }

  /// Waits for all copies, runs the deferred steps and returns the exit code.
  int finish() {
    try {
      workers.drain();
      for (Step step : afterFiles) {
        submit(() -> runInline(step));
      }
      workers.finish();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
    while (!atEnd.isEmpty()) {
      Step step = atEnd.pop();
      runInline(step);
    }
    progress.close();
    return problemCount.get() == 0 && !stopped ? ExitCode.DONE : ExitCode.FAILED;
  }

  void printSummary(TransferStatistics statistics) {
    double seconds = (System.nanoTime() - start) / 1e9;
    Terminal terminal = context.terminal();
    if (options.json()) {
      terminal.json(json(statistics, seconds));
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
            Quantity.formatBytes(bytes.get()),
            Quantity.formatSeconds(seconds),
            Quantity.formatBytes((long) (bytes.get() / Math.max(seconds, 1e-3))),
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
          "  "
              + statistics.hedgedReads()
              + " hedged reads (sent to a second node because the first was slow)");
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
