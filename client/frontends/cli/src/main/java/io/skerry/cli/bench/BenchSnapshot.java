package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotDiff;
import io.skerry.client.SnapshotStatus;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Benchmarks snapshots and their effect on metadata throughput.
@Command(
    name = "snapshot",
    header = "Benchmark snapshot creation, diff, and metadata operations under snapshots.",
    description = {
      "Phases ending in _s0 and _s100 run with that many snapshots; chmod, rename and delete"
          + " change files for the first time since the snapshots. snapshot_N and diff100_N"
          + " measure creating a snapshot and a diff of 100 changes with N files. Use an empty"
          + " namespace that you own."
    },
    footer = {
      "  skerry bench snapshot",
      "  skerry bench snapshot --files 1000,1000000 --covered 300000 --threads 16"
    })
public final class BenchSnapshot extends Subcommand {
  private static final int THREADS = 8;
  private static final int SNAPSHOTS = 100;
  private static final int CHANGES = 100;
  private static final int FILE_MULTIPLE = 1_000;

  @Option(
      names = "--files",
      paramLabel = "N",
      split = ",",
      description = "File counts for creation and diff (default: 1000,100000).")
  private int[] fileCounts = {1_000, 100_000};

  @Option(
      names = "--covered",
      paramLabel = "N",
      description = "Files prepared for each round of chmod, rename and delete (default: 60000).")
  private int covered = 60_000;

  @Mixin private final BenchOptions options = new BenchOptions();

  private final String prefix = "bench-" + ProcessHandle.current().pid() + "-";
  private int trees;

  @Override
  public Integer call() throws IOException {
    if (IntStream.concat(IntStream.of(covered), IntStream.of(fileCounts))
        .anyMatch(count -> count <= 0 || count % FILE_MULTIPLE != 0)) {
      throw CommandException.usage(
          "--files and --covered must be positive multiples of " + FILE_MULTIPLE);
    }
    return BenchRun.run(context(), options, this::phases);
  }

  private void phases(BenchRun run) throws IOException, InterruptedException {
    if (!run.files().snapshots().list(namespace()).isEmpty()) {
      terminal()
          .error("warning: the namespace already has snapshots, which affects the _s0 phases");
    }
    try {
      for (int count : fileCounts) {
        String tree = fill(run, count);
        run.warmUp(unmeasured -> createAndDiff(unmeasured, tree, count));
        createAndDiff(run, tree, count);
      }
      run.warmUp(unmeasured -> throughput(unmeasured, THREADS, SNAPSHOTS));
      for (int threads : options.threadCounts(THREADS)) {
        throughput(run, threads, 0);
        throughput(run, threads, SNAPSHOTS);
      }
    } finally {
      deleteSnapshots(run);
    }
  }

  private void throughput(BenchRun run, int threads, int snapshots)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    String tree = fill(run, covered);
    for (int i = 0; i < snapshots; i++) {
      takeSnapshot(run);
      files.touch(tree);
    }
    int each = covered / 3 / threads;
    Phase.Limits limits = new Phase.Limits(threads, options.seconds(), each);
    // Each of the three phases that change existing files has its own third of them.
    BiFunction<Integer, Integer, String> file =
        (t, i) -> NamespaceFiller.file(tree, 3 * each * t + i);
    Map<String, Operation> operations = new LinkedHashMap<>();
    operations.put(
        "create", (t, i) -> files.create(file.apply(t, i) + "f", CreateOptions.defaults()).close());
    operations.put("mkdir", (t, i) -> files.createDirectory(file.apply(t, i) + "d", 0755));
    operations.put("chmod", (t, i) -> files.setMode(file.apply(t, i), 0600));
    operations.put("stat", (t, i) -> files.stat(file.apply(t, i)));
    operations.put(
        "rename",
        (t, i) -> files.rename(file.apply(t, each + i), file.apply(t, each + i) + "r", false));
    operations.put("delete", (t, i) -> files.delete(file.apply(t, 2 * each + i)));
    for (Map.Entry<String, Operation> operation : operations.entrySet()) {
      measure(run, operation.getKey() + "_s" + snapshots, limits, operation.getValue());
    }
    deleteSnapshots(run);
  }

  private void createAndDiff(BenchRun run, String tree, int count)
      throws IOException, InterruptedException {
    FileSystem files = run.files();
    String from = takeSnapshot(run);
    for (int i = 0; i < CHANGES; i++) {
      files.touch(NamespaceFiller.file(tree, i * (count / CHANGES)));
    }
    Optional<String> to = Optional.of(takeSnapshot(run));
    measure(
        run,
        "diff" + CHANGES + "_" + count,
        new Phase.Limits(1, options.seconds(), Integer.MAX_VALUE),
        (_, _) -> {
          int found = 0;
          SnapshotDiff diff = files.snapshots().diff(namespace(), from, to);
          while (diff.hasNext()) {
            found += diff.next().path().startsWith(tree) ? 1 : 0;
          }
          if (found != CHANGES) {
            throw CommandException.of("the diff has " + found + " of " + CHANGES + " changes");
          }
        });
    measure(
        run,
        "snapshot_" + count,
        new Phase.Limits(1, options.seconds(), SNAPSHOTS),
        (_, _) -> takeSnapshot(run));
    deleteSnapshots(run);
  }

  private interface Operation {
    void run(int thread, int count) throws IOException;
  }

  private static void measure(BenchRun run, String name, Phase.Limits limits, Operation operation)
      throws IOException, InterruptedException {
    run.phase(
        name,
        limits,
        0,
        (t, i) -> {
          operation.run(t, i);
          return true;
        });
  }

  /// Earlier trees stay until the end, because purging them would disturb the measurements.
  private String fill(BenchRun run, int count) throws IOException, InterruptedException {
    String tree = run.resolve("tree" + trees++);
    run.warmUp(unmeasured -> new NamespaceFiller(count).fill(unmeasured, tree));
    return tree;
  }

  private String takeSnapshot(BenchRun run) throws IOException {
    return run.files().snapshots().create(namespace(), prefix + UUID.randomUUID()).name();
  }

  /// Deletes the oldest first, so that no history row has to move.
  private void deleteSnapshots(BenchRun run) throws IOException {
    boolean interrupted = Thread.interrupted(); // an interrupt would abort the requests
    for (SnapshotStatus snapshot : run.files().snapshots().list(namespace())) {
      if (snapshot.name().startsWith(prefix)) {
        run.files().snapshots().delete(namespace(), snapshot.name());
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private String namespace() {
    return options.path().names().getFirst();
  }
}
