package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Benchmarks a very large directory: operations on it, their impact on concurrent clients, and the
/// cost of listing it after most entries have been deleted.
record LargeDirectoryBenchmark(int count) implements BenchRun.Phases {
  private static final int THREADS = 250;

  /// Too few entries for the server to cache as a page, which would hide the cost of tombstones.
  private static final int SURVIVING_FILES = 50;

  private static final double MAX_SECONDS = 24 * 3_600;

  LargeDirectoryBenchmark {
    if (count < THREADS || count % THREADS != 0) {
      throw CommandException.usage("--large must be a multiple of " + THREADS);
    }
  }

  /// An operation on one path.
  @FunctionalInterface
  private interface PathOperation {
    void apply(String path) throws IOException;
  }

  @Override
  public void run(BenchRun run) throws IOException, InterruptedException {
    FileSystem files = run.files();
    PathOperation create = path -> files.create(path, CreateOptions.defaults()).close();
    for (String dir : List.of("large", "fresh")) {
      files.createDirectory(run.resolve(dir), 0755);
      for (int i = 0; i < SURVIVING_FILES; i++) {
        create.apply(run.resolve(dir + "/" + i + "-kept"));
      }
    }
    Phase.Limits all = new Phase.Limits(THREADS, MAX_SECONDS, count / THREADS);
    Phase.Limits once = new Phase.Limits(1, MAX_SECONDS, 1);
    Phase.Limits timed = new Phase.Limits(1, run.options().seconds(), Integer.MAX_VALUE);
    run.phase("large_create", all, 0, onNumberedPaths(run.resolve("large/"), create));
    run.phase("others_alone", timed, 0, onNumberedPaths(run.resolve("alone"), create));
    Phase.Operation listAll = listing(run, "large", count + SURVIVING_FILES);
    run.phase("large_list", once, 0, listAll);
    measureDuring(run, "others_beside", () -> listAll.run(0, 0));
    run.phase(
        "large_rename",
        once,
        0,
        (t, i) -> {
          files.rename(run.resolve("large"), run.resolve("moved"), false);
          return true;
        });
    deleteFiles(run);
    run.phase("emptied_first", once, 0, listing(run, "moved", SURVIVING_FILES));
    for (int round = 0; round < 3; round++) {
      run.phase("emptied_list", timed, 0, listing(run, "moved", SURVIVING_FILES));
      run.phase("fresh_list", timed, 0, listing(run, "fresh", SURVIVING_FILES));
    }
  }

  /// Deletes half of the files while measuring a concurrent client, then the rest in isolation.
  private void deleteFiles(BenchRun run) throws IOException, InterruptedException {
    int all = count / THREADS;
    int half = (all + 1) / 2;
    Phase.Limits limits = new Phase.Limits(THREADS, MAX_SECONDS, half);
    Phase.Operation delete = onNumberedPaths(run.resolve("moved/"), run.files()::delete);
    measureDuring(
        run,
        "others_deleting",
        () -> {
          Phase.Result deleted = new Phase("large_delete", limits, delete).run();
          if (deleted.errors() > 0) {
            throw CommandException.of(deleted.errors() + " errors: " + deleted.failure());
          }
          return deleted;
        });
    run.phase("large_delete", limits, 0, (t, i) -> half + i < all && delete.run(t, half + i));
  }

  /// Measures one thread that creates files while `work` runs in the background.
  private static void measureDuring(BenchRun run, String phase, Callable<?> work)
      throws IOException, InterruptedException {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    Phase.Operation other =
        onNumberedPaths(
            run.resolve(phase), path -> run.files().create(path, CreateOptions.defaults()).close());
    run.phase(
        phase,
        new Phase.Limits(1, MAX_SECONDS, Integer.MAX_VALUE),
        0,
        (t, i) -> !task.isDone() && other.run(t, i));
    if (task.state() == Future.State.FAILED) {
      throw CommandException.of(phase + ": " + task.exceptionNow().getMessage());
    }
  }

  private static Phase.Operation onNumberedPaths(String prefix, PathOperation change) {
    return (thread, number) -> {
      change.apply(prefix + thread + "-" + number);
      return true;
    };
  }

  private static Phase.Operation listing(BenchRun run, String dir, int expected) {
    return (thread, number) -> {
      int found = BenchMeta.count(run.files().list(run.resolve(dir)).iterator());
      if (found != expected) {
        throw CommandException.of("listed " + found + " of " + expected);
      }
      return true;
    };
  }
}
