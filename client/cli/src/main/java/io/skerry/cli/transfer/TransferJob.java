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

/// One run of put, get or cp: its workers, what it counts, what it could not do. Problems are one
/// line each as they happen; the run goes on without the file, unless the service is out of reach.
final class TransferJob {
  private static final int PROBLEMS_KEPT = 1000;

  /// Each holds a page of a listing, or an open folder, for every level.
  private static final int MAX_DESCENTS = 8;

  /// Something that may fail.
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

  /// Whether going on makes no sense.
  boolean stopped() {
    return stopped;
  }

  /// Copies one file on one of the workers.
  ///
  /// @param copied how the file is named once it is copied, see {@link #named}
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

  /// Counts a directory that is there now.
  void directoryMade() {
    directories.incrementAndGet();
  }

  /// Counts a tree that the service has made at once.
  void tree(TreeClone made) {
    files.addAndGet(made.files());
    directories.addAndGet(made.directories());
    links.addAndGet(made.others());
  }

  /// Makes one symbolic link on one of the workers.
  void link(String copied, Step make) {
    hand(() -> attempt(told(copied, make), links));
  }

  /// How `cp -v` names a copy.
  static String named(Object source, Object target) {
    return "'" + source + "' -> '" + target + '\'';
  }

  /// The step, and word of it when it has succeeded.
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

  /// Goes through one of the command's sources to its end: the next one may have the same target.
  void source(Step step) {
    other(step);
    try {
      descents.drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
  }

  /// Copies a directory, perhaps beside the caller. Only within {@link #source}.
  void descend(Step step) {
    descents.run(() -> other(step));
  }

  /// Does something here and now that is not counted.
  void other(Step step) {
    attempt(step, new AtomicLong());
  }

  /// Does something after all files are there, in any order and on the workers.
  synchronized void afterFiles(Step step) {
    afterFiles.add(step);
  }

  /// Does something after everything else, the last one handed in first.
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
      // Whatever ended a thread unnoticed would leave files out of a run that seems complete.
      problem(FailureReason.line(e));
    }
  }

  private static boolean hopeless(SkerryException failure) {
    return switch (failure.errorCode()) {
      case UNAVAILABLE, NO_SPACE, NOT_ENOUGH_COPIES, UNAUTHENTICATED, WRONG_CLUSTER -> true;
      default -> false;
    };
  }

  /// Says what could not be done or kept.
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

  /// Waits for the workers, does what was left for the end; the exit code.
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

  /// Prints what was done.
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
    String failed = problemCount.get() == 0 ? "" : ", " + problemCount.get() + " problems";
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
          "  " + statistics.hedgedReads() + " reads sent to a second node because one was slow");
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
