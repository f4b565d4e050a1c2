package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/// Options and driver of the data benchmarks: a warm-up, then one trial per round and thread count.
final class DataBenchOptions {
  private static final int MAX_WARM_SECONDS = 600;
  private static final int MAX_ROUNDS = 100;

  /// Approximate number of phases that share the warm-up time.
  private static final double WARM_PHASES = 3;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      description = "Warm-up time in seconds; 0 disables warm-up (default: 15).")
  private int warmUp = 15;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of times to run the benchmark (default: 1).")
  private int rounds = 1;

  @Option(
      names = "--cold",
      description = "Drop this machine's page cache before each read phase. Requires root.")
  private boolean cold;

  /// The phases of one benchmark.
  interface Workload {
    void run(BenchRun run, Trial trial) throws IOException, InterruptedException;
  }

  /// One execution of a workload, in its own directory.
  ///
  /// @param seconds duration of each time-limited phase
  /// @param measured false during warm-up
  record Trial(String dir, int threads, double seconds, boolean measured, boolean cold) {
    /// Flushes dirty pages, so that the next phase starts with an idle disk.
    void beforeWriting() throws IOException, InterruptedException {
      if (measured) {
        PageCache.sync();
      }
    }

    /// Drops the page cache if `--cold` is set.
    void beforeReading() throws IOException, InterruptedException {
      if (measured && cold) {
        PageCache.drop();
      }
    }
  }

  /// Validates the options. Call before connecting.
  void validate() {
    CommandException.requireInRange("--warm-up", warmUp, 0, MAX_WARM_SECONDS);
    CommandException.requireInRange("--rounds", rounds, 1, MAX_ROUNDS);
    if (cold) {
      PageCache.checkDroppable();
    }
  }

  /// Warms up, then runs all rounds.
  void run(BenchRun run, int[] threadCounts, Workload workload)
      throws IOException, InterruptedException {
    if (warmUp > 0) {
      run.warmUp(unmeasured -> warm(unmeasured, threadCounts[threadCounts.length - 1], workload));
    }
    for (int round = 1; round <= rounds; round++) {
      for (int threads : threadCounts) {
        String dir = "r" + round + '-' + threads;
        runTrial(run, new Trial(dir, threads, run.options().seconds(), true, cold), workload);
      }
    }
  }

  private void warm(BenchRun run, int threads, Workload workload)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp);
    for (int i = 1; System.nanoTime() - deadline < 0; i++) {
      runTrial(run, new Trial("w" + i, threads, warmUp / WARM_PHASES, false, false), workload);
    }
  }

  private static void runTrial(BenchRun run, Trial trial, Workload workload)
      throws IOException, InterruptedException {
    run.files().createDirectory(run.resolve(trial.dir()), 0755);
    workload.run(run, trial);
    run.remove(trial.dir());
  }
}
