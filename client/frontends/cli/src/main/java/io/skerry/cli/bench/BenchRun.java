package io.skerry.cli.bench;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.Operands;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Runs one benchmark: connects, runs its phases in a temporary directory, prints the results and
/// cleans up.
final class BenchRun {

  private record Result(
      String command, String machine, List<PhaseResult> phases, long missingReplicas) {}

  private record PhaseResult(
      String op,
      int threads,
      long ops,
      long bytesPerOp,
      double seconds,
      double rate,
      double mbPerSecond,
      double p50Micros,
      double p99Micros,
      long errors,
      double clientCpuSeconds,
      Optional<Double> serverCpuSeconds,
      Optional<Double> cpuMicrosPerOp,
      Optional<Double> cpuSecondsPerGibibyte,
      double longestMicros) {}

  /// The phases of one benchmark.
  interface Phases {
    void run(BenchRun run) throws IOException, InterruptedException;
  }

  private static final double MB = 1e6;
  private static final double GIB = 1 << 30;
  private static final double MICROS = 1e6;

  private final CommandContext context;
  private final BenchOptions options;
  private final Skerry skerry;
  private final String dir;
  private final CpuClock clock;
  private final List<PhaseResult> phases = new ArrayList<>();
  private final AtomicLong longestCallNanos = new AtomicLong();
  private long errors;
  private long missingReplicas;
  private boolean warming;

  private BenchRun(CommandContext context, BenchOptions options, Skerry skerry) throws IOException {
    this.context = context;
    this.options = options;
    this.skerry = skerry;
    this.dir =
        Operands.resolve(skerry.files(), options.path())
            .child(".bench-" + ProcessHandle.current().pid())
            .path();
    this.clock = CpuClock.of(new Connections(context).local(List.of(options.path())));
  }

  static int run(CommandContext context, BenchOptions options, Phases phases) throws IOException {
    options.validate();
    try (Skerry skerry = new Connections(context).openForBenchmark(List.of(options.path()), 0)) {
      BenchRun run = new BenchRun(context, options, skerry);
      InterruptOnSignal signalHandler = InterruptOnSignal.open();
      try {
        run.runInTempDirectory(phases);
      } finally {
        signalHandler.close();
      }
      return run.errors == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  private void runInTempDirectory(Phases measured) throws IOException {
    files().createDirectory(dir, 0755);
    try {
      measured.run(this);
      sampleMissingReplicas();
      printSummary();
    } catch (InterruptedException e) {
      throw CommandException.of("interrupted");
    } finally {
      removeDir();
    }
  }

  /// Reports errors instead of throwing, so that they cannot mask an earlier exception.
  private void removeDir() {
    boolean interrupted = Thread.interrupted(); // an interrupt would abort the RPC
    try {
      files().deleteTreePermanently(dir);
    } catch (IOException e) {
      errors++;
      context.terminal().error(dir + " could not be removed: " + FailureReason.describe(e));
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Samples the missing replica count. Must run before the benchmark's files are deleted.
  private void sampleMissingReplicas() throws IOException {
    missingReplicas = Math.max(missingReplicas, skerry.cluster().health().missingReplicas());
  }

  FileSystem files() {
    return skerry.files();
  }

  /// Opens a second client with a metadata cache of the given size.
  Skerry openCachingClient(long metadataCacheBytes) {
    return new Connections(context).openForBenchmark(List.of(options.path()), metadataCacheBytes);
  }

  BenchOptions options() {
    return options;
  }

  /// Runs phases without reporting them, to warm up the JIT compilers.
  void warmUp(Phases unmeasured) throws IOException, InterruptedException {
    boolean nested = warming;
    warming = true;
    unmeasured.run(this);
    warming = nested;
  }

  /// Deletes a tree in the benchmark directory, bypassing the trash.
  void remove(String name) throws IOException {
    files().deleteTreePermanently(resolve(name));
  }

  /// Resolves a name against the benchmark directory.
  String resolve(String name) {
    return dir + '/' + name;
  }

  /// Creates one directory per thread.
  ///
  /// @param prefix empty, or the name of an existing directory followed by a slash
  void createThreadDirectories(String prefix, int threads) throws IOException {
    for (int i = 0; i < threads; i++) {
      files().createDirectory(resolve(prefix + "t" + i), 0755);
    }
  }

  /// Records the latency of one call within a longer operation, such as one write to a stream.
  ///
  /// @param begin start of the call, from `System.nanoTime()`
  void recordCall(long begin) {
    longestCallNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
  }

  /// Returns the maximum call latency of the last phase, or its maximum operation latency if no
  /// calls were recorded.
  private double longestMicros(Phase.Result measured) {
    long nanos = longestCallNanos.get();
    return nanos > 0 ? nanos / 1e3 : measured.micros(1);
  }

  /// Runs a phase and reports its result.
  ///
  /// @param bytes data transferred per operation
  Phase.Result phase(String name, Phase.Limits limits, long bytes, Phase.Operation operation)
      throws IOException, InterruptedException {
    longestCallNanos.set(0);
    double client = clock.clientSeconds();
    Optional<Double> server = clock.serverSeconds();
    Phase.Result measured = new Phase(name, limits, operation).run();
    errors += measured.errors();
    if (!warming) {
      double clientUsed = clock.clientSeconds() - client;
      Optional<Double> serverUsed =
          server.flatMap(before -> clock.serverSeconds().map(after -> after - before));
      report(measured, bytes, new CpuUsage(clientUsed, serverUsed));
    }
    if (measured.errors() > 0) {
      String label = warming ? name + " (warm-up)" : name;
      context.terminal().error(label + ": " + measured.errors() + " errors: " + measured.failure());
    }
    if (!warming && bytes > 0) {
      sampleMissingReplicas();
    }
    return measured;
  }

  private void report(Phase.Result measured, long bytes, CpuUsage cpu) {
    double megabytes = measured.rate() * bytes / MB;
    Optional<Double> cpuMicrosPerOp = cpu.per(measured.operations() / MICROS);
    Optional<Double> perGibibyte = cpu.per(measured.operations() * bytes / GIB);
    phases.add(
        new PhaseResult(
            measured.name(),
            measured.threads(),
            measured.operations(),
            bytes,
            measured.seconds(),
            measured.rate(),
            megabytes,
            measured.micros(0.5),
            measured.micros(0.99),
            measured.errors(),
            cpu.client(),
            cpu.server(),
            cpuMicrosPerOp,
            perGibibyte,
            longestMicros(measured)));
    if (!options.json()) {
      printLine(measured, megabytes, cpu, cpuMicrosPerOp, perGibibyte);
    }
  }

  /// CPU time of one phase, in seconds.
  private record CpuUsage(double client, Optional<Double> server) {
    /// Returns the combined client and server CPU seconds divided by `count`, if known.
    Optional<Double> per(double count) {
      return server.filter(seconds -> count > 0).map(seconds -> (seconds + client) / count);
    }
  }

  private static String formatOrDash(String format, Optional<Double> metric) {
    return metric.map(value -> String.format(Locale.ROOT, format, value)).orElse("-");
  }

  private void printLine(
      Phase.Result measured,
      double megabytes,
      CpuUsage cpu,
      Optional<Double> cpuMicrosPerOp,
      Optional<Double> perGibibyte) {
    if (phases.size() == 1) {
      context
          .terminal()
          .line(
              String.format(
                  "%-21s %7s %8s %8s %10s %8s %10s %10s %6s %9s %9s %9s %9s %10s",
                  "OPERATION",
                  "THREADS",
                  "OPS",
                  "SECONDS",
                  "OPS/S",
                  "MB/S",
                  "P50 us",
                  "P99 us",
                  "ERRORS",
                  "CLIENT s",
                  "SERVER s",
                  "CPU us/op",
                  "CPU s/GiB",
                  "MAX us"));
    }
    context
        .terminal()
        .step(
            String.format(
                Locale.ROOT,
                "%-21s %7d %8d %8.2f %10.1f %8.1f %10.0f %10.0f %6d %9.2f %9s %9s %9s %10.0f",
                measured.name(),
                measured.threads(),
                measured.operations(),
                measured.seconds(),
                measured.rate(),
                megabytes,
                measured.micros(0.5),
                measured.micros(0.99),
                measured.errors(),
                cpu.client(),
                formatOrDash("%.2f", cpu.server()),
                formatOrDash("%.0f", cpuMicrosPerOp),
                formatOrDash("%.1f", perGibibyte),
                longestMicros(measured)));
  }

  /// Prints the JSON report or the peak number of missing replicas. Benchmark writes wait for all
  /// replicas, so that number is zero unless a node is unavailable.
  private void printSummary() {
    if (options.json()) {
      printJson();
    } else {
      context.terminal().line("missing replicas: " + missingReplicas);
    }
  }

  private void printJson() {
    String machine =
        String.format(
            "%s %s, %d processors, Java %s",
            System.getProperty("os.name"),
            System.getProperty("os.arch"),
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("java.version"));
    String command = options.commandLine();
    context.terminal().json(new Result(command, machine, phases, missingReplicas));
  }
}
