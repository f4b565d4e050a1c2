package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Benchmarks metadata operations. The workload matches the one used for comparisons with other
/// file systems (docs/benchmarks.md).
@Command(
    name = "meta",
    header = "Benchmark mkdir, create, stat, rename, delete and list.",
    footer = {
      "  skerry bench meta --threads 1,16,64",
      "  skerry bench meta --threads 16 --seconds 10 --warm-up 5 --delete --list 10000 --json",
      "  skerry bench meta --threads 16 --hot",
      "  skerry bench meta --large 1000000",
      "  skerry bench meta --fill 1000000 --path /demo/many"
    })
public final class BenchMeta extends Subcommand {
  private static final int THREADS = 8;
  private static final int WARM_THREADS = 16;
  private static final int MAX_WARM_SECONDS = 600;
  private static final int MAX_OPERATIONS = 100_000;
  private static final int MAX_FILES = 20_000;
  private static final int PREPARE_THREADS = 16;
  private static final double PREPARE_SECONDS = 600;
  private static final int BYTES = 4096;
  private static final int MAX_CACHE_MEBIBYTES = 65_536;
  private static final int CACHED_FILES = 1_000;

  /// New files become cacheable only after they have been unchanged for a second.
  private static final double CACHE_FILL_SECONDS = 3;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      description = "Warm-up seconds per phase; 0 disables warm-up (default: 3).")
  private int warmUp = 3;

  @Option(names = "--delete", description = "Also benchmark deleting 4 KiB files.")
  private boolean delete;

  @Option(
      names = "--cache",
      paramLabel = "MIB",
      description = "Also benchmark stat with a client metadata cache of this size.")
  private int cacheMebibytes;

  @Option(
      names = "--list",
      paramLabel = "N",
      description = "Also benchmark listing a directory of N entries.")
  private int entries;

  @Option(names = "--hot", description = "Also benchmark creating files in one shared directory.")
  private boolean hot;

  @Option(
      names = "--fill",
      paramLabel = "N",
      description = "Only create N empty files (a multiple of 1000) and leave them in DIR/fill.")
  private Optional<Integer> fill = Optional.empty();

  @Option(
      names = "--large",
      paramLabel = "N",
      description = "Only benchmark one directory of N files: create, list, rename and delete.")
  private Optional<Integer> large = Optional.empty();

  @Mixin private final BenchOptions options = new BenchOptions();

  @Override
  public Integer call() throws IOException {
    CommandException.requireInRange("--warm-up", warmUp, 0, MAX_WARM_SECONDS);
    CommandException.requireInRange("--cache", cacheMebibytes, 0, MAX_CACHE_MEBIBYTES);
    if (large.isPresent() && fill.isPresent()) {
      throw CommandException.usage("--large and --fill are mutually exclusive");
    }
    if (entries < 0) {
      throw CommandException.usage("--list must not be negative");
    }
    boolean hasExtraPhases = delete || hot || entries > 0 || cacheMebibytes > 0;
    if (hasExtraPhases && (large.isPresent() || fill.isPresent())) {
      throw CommandException.usage(
          "--large and --fill cannot be combined with --delete, --hot, --list or --cache");
    }
    if (large.isPresent()) {
      return BenchRun.run(context(), options, new LargeDirectoryBenchmark(large.get()));
    }
    if (fill.isPresent()) {
      return BenchRun.run(context(), options, new NamespaceFiller(fill.get()));
    }
    int[] counts = options.threadCounts(THREADS);
    return BenchRun.run(context(), options, run -> phases(run, counts));
  }

  private void phases(BenchRun run, int[] counts) throws IOException, InterruptedException {
    if (warmUp > 0) {
      run.warmUp(unmeasured -> runBasicOperations(unmeasured, "warm", WARM_THREADS, warmUp));
    }
    for (int threads : counts) {
      if (hot) {
        runHotDirectory(run, "hot" + threads, threads);
      }
      runBasicOperations(run, "meta" + threads, threads, options.seconds());
    }
    if (delete) {
      for (int threads : counts) {
        runDeletes(run, "small" + threads, threads);
      }
    }
    if (cacheMebibytes > 0) {
      for (int threads : counts) {
        statCached(run, "kept" + threads, threads);
      }
    }
    if (entries > 0) {
      list(run, counts);
    }
  }

  /// Benchmarks repeated `stat` calls on the same files through the metadata cache.
  private void statCached(BenchRun run, String dir, int threads)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    int[] created = new int[threads];
    int filesPerThread = Math.max(1, CACHED_FILES / threads);
    Arrays.fill(created, filesPerThread);
    files.createDirectory(run.resolve(dir), 0755);
    run.createThreadDirectories(dir + "/", threads);
    run.phase(
        "stat_cached_prepare",
        new Phase.Limits(threads, PREPARE_SECONDS, filesPerThread),
        0,
        (t, i) -> {
          String path = run.resolve(dir + "/t" + t + "/f" + i);
          files.create(path, CreateOptions.defaults()).close();
          return true;
        });
    try (Skerry cachingClient = run.openCachingClient((long) cacheMebibytes << 20)) {
      StatPhase first = new StatPhase(run, "stat_cached_fill", cachingClient.files());
      stat(first, dir, created, CACHE_FILL_SECONDS);
      StatPhase again = new StatPhase(run, "stat_cached", cachingClient.files());
      stat(again, dir, created, options.seconds());
    }
    run.remove(dir);
  }

  /// Benchmarks mkdir, create, stat and rename, with one directory per thread.
  private static void runBasicOperations(BenchRun run, String dir, int threads, double seconds)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    int[] created = new int[threads];
    files.createDirectory(run.resolve(dir), 0755);
    run.createThreadDirectories(dir + "/", threads);
    Phase.Limits limits = new Phase.Limits(threads, seconds, Math.max(1, MAX_OPERATIONS / threads));
    run.phase(
        "mkdir",
        limits,
        0,
        (t, i) -> {
          files.createDirectory(run.resolve(dir + "/t" + t + "/d" + i), 0755);
          return true;
        });
    run.phase(
        "create_empty",
        limits,
        0,
        (t, i) -> {
          files.create(run.resolve(dir + "/t" + t + "/f" + i), CreateOptions.defaults()).close();
          created[t] = i + 1;
          return true;
        });
    stat(new StatPhase(run, "stat", files), dir, created, seconds);
    run.phase(
        "rename",
        limits,
        0,
        (t, i) -> i < created[t] && rename(files, run.resolve(dir + "/t" + t), i));
    run.remove(dir);
  }

  /// Like `create_empty`, but all threads share one directory.
  private void runHotDirectory(BenchRun run, String dir, int threads)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    files.createDirectory(run.resolve(dir), 0755);
    run.phase(
        "create_hot",
        new Phase.Limits(threads, options.seconds(), Math.max(1, MAX_OPERATIONS / threads)),
        0,
        (t, i) -> {
          files.create(run.resolve(dir + "/t" + t + "f" + i), CreateOptions.defaults()).close();
          return true;
        });
    run.remove(dir);
  }

  /// The name of a `stat` phase and the client that it uses.
  private record StatPhase(BenchRun run, String phase, FileSystem files) {}

  /// Runs a phase in which each thread stats random files among those it created.
  private static void stat(StatPhase statPhase, String dir, int[] created, double seconds)
      throws IOException, InterruptedException {
    BenchRun run = statPhase.run();
    SplittableRandom[] random = new SplittableRandom[created.length];
    for (int i = 0; i < random.length; i++) {
      random[i] = new SplittableRandom(i);
    }
    run.phase(
        statPhase.phase(),
        new Phase.Limits(created.length, seconds, Integer.MAX_VALUE),
        0,
        (t, i) -> {
          int file = random[t].nextInt(Math.max(1, created[t]));
          statPhase.files().stat(run.resolve(dir + "/t" + t + "/f" + file));
          return true;
        });
  }

  private static boolean rename(FileSystem files, String dir, int count) throws IOException {
    files.rename(dir + "/f" + count, dir + "/r" + count, false);
    return true;
  }

  private void runDeletes(BenchRun run, String dir, int threads)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    int[] created = new int[threads];
    byte[] block = DataPattern.block(3, BYTES);
    files.createDirectory(run.resolve(dir), 0755);
    run.createThreadDirectories(dir + "/", threads);
    Phase.Limits limits =
        new Phase.Limits(threads, options.seconds(), Math.max(1, MAX_FILES / threads));
    run.phase(
        "delete_prepare",
        limits,
        BYTES,
        (t, i) -> {
          String path = run.resolve(dir + "/t" + t + "/f" + i);
          try (FileWriter writer =
              files.create(path, CreateOptions.defaults().waitingForAllReplicas())) {
            writer.write(block, 0, BYTES);
          }
          created[t] = i + 1;
          return true;
        });
    run.phase(
        "delete",
        limits,
        0,
        (t, i) -> {
          if (i >= created[t]) {
            return false;
          }
          files.delete(run.resolve(dir + "/t" + t + "/f" + i));
          return true;
        });
    run.remove(dir);
  }

  private void list(BenchRun run, int[] counts) throws IOException, InterruptedException {
    FileSystem files = run.files();
    files.createDirectory(run.resolve("list"), 0755);
    run.phase(
        "list_prepare",
        new Phase.Limits(PREPARE_THREADS, PREPARE_SECONDS, entries),
        0,
        (t, i) -> {
          if ((long) i * PREPARE_THREADS + t >= entries) {
            return false;
          }
          files.create(run.resolve("list/entry-" + t + "-" + i), CreateOptions.defaults()).close();
          return true;
        });
    for (int threads : counts) {
      run.phase(
          "list",
          new Phase.Limits(threads, options.seconds(), Integer.MAX_VALUE),
          0,
          (t, i) -> {
            int found = count(files.list(run.resolve("list")).iterator());
            if (found != entries) {
              throw CommandException.of("listed " + found + " of " + entries);
            }
            return true;
          });
    }
  }

  static int count(Iterator<FileStatus> entries) {
    int count = 0;
    while (entries.hasNext()) {
      entries.next();
      count++;
    }
    return count;
  }
}
