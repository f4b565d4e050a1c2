package io.skerry.cli.bench;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// One benchmark from connecting to the printed table: makes a folder, runs phases in it, removes
/// it.
final class BenchRun {
  /// The phases of one benchmark.
  interface Phases {
    void run(BenchRun run) throws IOException, InterruptedException;
  }

  private static final double MB = 1e6;
  private static final double GIB = 1 << 30;
  private static final double MICROS = 1e6;

  private final CommandContext shell;
  private final BenchOptions options;
  private final Skerry skerry;
  private final String dir;
  private final CpuClock clock;
  private final List<Object> phases = new ArrayList<>();
  private final AtomicLong longestCallNanos = new AtomicLong();
  private long errors;
  private long missingReplicas;
  private boolean warming;

  private BenchRun(CommandContext shell, BenchOptions options, Skerry skerry) {
    this.shell = shell;
    this.options = options;
    this.skerry = skerry;
    this.dir = options.path().child(".bench-" + ProcessHandle.current().pid()).path();
    this.clock = CpuClock.of(new Connections(shell).local(List.of(options.path())));
  }

  static int run(CommandContext shell, BenchOptions options, Phases phases) throws IOException {
    options.check();
    try (Skerry skerry = new Connections(shell).openForMeasuring(List.of(options.path()), 0)) {
      BenchRun run = new BenchRun(shell, options, skerry);
      InterruptOnSignal end = InterruptOnSignal.open();
      try {
        run.inDir(phases);
      } finally {
        end.close();
      }
      return run.errors == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  private void inDir(Phases measured) throws IOException {
    files().makeDirectory(dir, 0755);
    try {
      measured.run(this);
      noteMissingReplicas();
      printEnd();
    } catch (InterruptedException e) {
      throw CommandException.of("interrupted");
    } finally {
      removeDir();
    }
  }

  /// Does not throw, which would hide why the benchmark has ended.
  private void removeDir() {
    boolean interrupted = Thread.interrupted(); // or the call would not be made
    try {
      files().deleteTreeForGood(dir);
    } catch (IOException e) {
      errors++;
      shell.terminal().error(dir + " is left behind: " + FailureReason.line(e));
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// While the files are there: their debts go with them.
  private void noteMissingReplicas() throws IOException {
    missingReplicas = Math.max(missingReplicas, skerry.cluster().health().missingReplicas());
  }

  FileSystem files() {
    return skerry.files();
  }

  /// A second client, which keeps answers about names in so much memory.
  Skerry keeping(long metadataCacheBytes) {
    return new Connections(shell).openForMeasuring(List.of(options.path()), metadataCacheBytes);
  }

  BenchOptions options() {
    return options;
  }

  /// Runs phases that are not counted, so that the servers have compiled what the next ones need.
  void warm(Phases unmeasured) throws IOException, InterruptedException {
    warming = true;
    unmeasured.run(this);
    warming = false;
  }

  /// Removes something in the benchmark's folder, past the trash.
  void remove(String name) throws IOException {
    files().deleteTreeForGood(at(name));
  }

  /// Path of something in the benchmark's folder.
  String at(String name) {
    return dir + '/' + name;
  }

  /// The same below a folder that is there.
  ///
  /// @param prefix empty, or a folder's name with a slash behind it
  void dirs(String prefix, int threads) throws IOException {
    for (int i = 0; i < threads; i++) {
      files().makeDirectory(at(prefix + "t" + i), 0755);
    }
  }

  /// A call has ended that is one of many of an operation, as a write of a stream.
  ///
  /// @param begin as of System.nanoTime()
  void called(long begin) {
    longestCallNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
  }

  /// Of the phase that has just ended: its longest call, or operation if these are single calls.
  private double longestMicros(Phase.Measured measured) {
    long nanos = longestCallNanos.get();
    return nanos > 0 ? nanos / 1e3 : measured.micros(1);
  }

  /// Runs a phase and prints its line.
  ///
  /// @param bytes of content that one operation moves
  Phase.Measured phase(String name, Phase.Limits limits, long bytes, Phase.Operation operation)
      throws IOException, InterruptedException {
    longestCallNanos.set(0);
    double client = clock.clientSeconds();
    Optional<Double> server = clock.serverSeconds();
    Phase.Measured measured = new Phase(name, limits, operation).run();
    errors += measured.errors();
    if (!warming) {
      double clientUsed = clock.clientSeconds() - client;
      Optional<Double> serverUsed =
          server.flatMap(before -> clock.serverSeconds().map(after -> after - before));
      report(measured, bytes, new Used(clientUsed, serverUsed));
    }
    if (measured.errors() > 0) {
      String what = warming ? name + ", warming up" : name;
      shell.terminal().error(what + ": " + measured.errors() + " errors: " + measured.failure());
    }
    if (!warming && bytes > 0) {
      noteMissingReplicas();
    }
    return measured;
  }

  private void report(Phase.Measured measured, long bytes, Used used) {
    double megabytes = measured.rate() * bytes / MB;
    Optional<Double> each = used.per(measured.operations() / MICROS);
    Optional<Double> perGibibyte = used.per(measured.operations() * bytes / GIB);
    phases.add(
        Json.object(
            "op", measured.name(),
            "threads", measured.threads(),
            "ops", measured.operations(),
            "bytesPerOp", bytes,
            "seconds", measured.seconds(),
            "rate", measured.rate(),
            "mbPerSecond", megabytes,
            "p50Micros", measured.micros(0.5),
            "p99Micros", measured.micros(0.99),
            "errors", measured.errors(),
            "clientCpuSeconds", used.client(),
            "serverCpuSeconds", used.server(),
            "cpuMicrosPerOp", each,
            "cpuSecondsPerGibibyte", perGibibyte,
            "longestMicros", longestMicros(measured)));
    if (!options.json()) {
      printLine(measured, megabytes, used, each, perGibibyte);
    }
  }

  /// Processor seconds of one phase.
  private record Used(double client, Optional<Double> server) {
    /// Of client and servers together, for each of so many.
    Optional<Double> per(double count) {
      return server.filter(seconds -> count > 0).map(seconds -> (seconds + client) / count);
    }
  }

  private static String shown(String format, Optional<Double> figure) {
    return figure.map(value -> String.format(Locale.ROOT, format, value)).orElse("-");
  }

  private void printLine(
      Phase.Measured measured,
      double megabytes,
      Used used,
      Optional<Double> each,
      Optional<Double> perGibibyte) {
    if (phases.size() == 1) {
      shell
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
                  "LONGEST us"));
    }
    shell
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
                used.client(),
                shown("%.2f", used.server()),
                shown("%.0f", each),
                shown("%.1f", perGibibyte),
                longestMicros(measured)));
  }

  /// Debts are copies that a commit did not wait for, the most that were seen. Contents are
  /// measured with all copies in hand, so there are none unless a node is away.
  private void printEnd() {
    if (options.json()) {
      printJson();
    } else {
      shell.terminal().line("debts: " + missingReplicas);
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
    shell
        .terminal()
        .line(
            Json.text(
                Json.object(
                    "command",
                    command,
                    "machine",
                    machine,
                    "phases",
                    phases,
                    "debts",
                    missingReplicas)));
  }
}
