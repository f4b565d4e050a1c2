package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/// Options and driver of the data benchmarks: a warm-up, then one trial per round and thread count.
final class ContentOptions {
  private static final int MAX_WARM_SECONDS = 600;
  private static final int MAX_ROUNDS = 100;

  /// Approximate number of phases that share the warm-up time.
  private static final double WARM_PHASES = 3;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      description = "Warm-up time in seconds; 0 disables warm-up (default: 15).")
  private int warmUp = 15;

  @Option(names = "--rounds", paramLabel = "N", description = "Number of times to run the benchmark (default: 1).")
  private int rounds = 1;

  @Option(
      names = "--cold",
      description = "Drop this machine's page cache before each read phase. Requires root.")
  private boolean cold;

  /// The phases of one benchmark.
  interface Work {
    void run(BenchRun run, Turn turn) throws IOException, InterruptedException;
  }

  /// One execution of a workload, in its own directory.
  ///
  /// @param seconds duration of each time-limited phase
  /// @param measured false during warm-up
  record Turn(String dir, int threads, double seconds, boolean counted, boolean cold) {
    /// Flushes dirty pages, so that the next phase starts with an idle disk.
    void beforeWriting() throws IOException, InterruptedException {
      if (counted) {
        PageCache.sync();
      }
    }

    /// Drops the page cache if `--cold` is set.
    void beforeReading() throws IOException, InterruptedException {
      if (counted && cold) {
        PageCache.drop();
      }
    }
  }

  /// Validates the options. Call before connecting.
  void check() {
    if (warmUp < 0 || warmUp > MAX_WARM_SECONDS) {
      throw CommandException.usage("--warm-up must be between 0 and " + MAX_WARM_SECONDS);
    }
    if (rounds < 1 || rounds > MAX_ROUNDS) {
      throw CommandException.usage("--rounds must be between 1 and " + MAX_ROUNDS);
    }
    if (cold) {
      PageCache.checkDroppable();
    }
  }

  /// Warms up, then runs all rounds.
  void run(BenchRun run, int[] counts, Work work) throws IOException, InterruptedException {
    if (warmUp > 0) {
      run.warm(unmeasured -> warm(unmeasured, counts[counts.length - 1], work));
    }
    for (int round = 1; round <= rounds; round++) {
      for (int threads : counts) {
        String dir = "r" + round + '-' + threads;
        turn(run, new Turn(dir, threads, run.options().seconds(), true, cold), work);
      }
    }
  }

  private void warm(BenchRun run, int threads, Work work) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp);
    for (int i = 1; System.nanoTime() - end < 0; i++) {
      turn(run, new Turn("w" + i, threads, warmUp / WARM_PHASES, false, false), work);
    }
  }

  private static void turn(BenchRun run, Turn turn, Work work)
      throws IOException, InterruptedException {
    run.files().makeDirectory(run.at(turn.dir()), 0755);
    work.run(run, turn);
    run.remove(turn.dir());
  }
}
