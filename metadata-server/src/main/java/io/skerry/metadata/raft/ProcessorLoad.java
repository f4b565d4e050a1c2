package io.skerry.metadata.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Whether the machine's processors are short, by proc_stat(5); without that file they never seem
/// so. Java's own figure is since whoever asked last, so asking would spoil that of the metrics.
/// For one thread; times are those of System.nanoTime.
final class ProcessorLoad {
  static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Ticks of all processors, by what they did.
  private static final Pattern TICKS = Pattern.compile("cpu" + " +([0-9]{1,17})".repeat(8));

  private static final int IDLE = 4;
  private static final int IO_WAIT = 5;

  private final Path statistics;
  private long sampledNanos;
  private long allTicks;
  private long idleTicks;
  private boolean crowded;

  ProcessorLoad(Path statistics, long nowNanos) {
    this.statistics = statistics;
    this.sampledNanos = nowNanos;
  }

  static ProcessorLoad ofMachine() {
    return new ProcessorLoad(Path.of("/proc/stat"), System.nanoTime());
  }

  /// Whether they were idle for less than a quarter of the time between the last two samples.
  boolean crowded(long nowNanos) {
    if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
      sampledNanos = nowNanos;
      sample();
    }
    return crowded;
  }

  private void sample() {
    Matcher line = TICKS.matcher(read());
    if (!line.lookingAt()) {
      crowded = false;
      return;
    }
    long all = IntStream.rangeClosed(1, line.groupCount()).mapToLong(i -> ticks(line, i)).sum();
    long idle = ticks(line, IDLE) + ticks(line, IO_WAIT);
    crowded = 4 * (idle - idleTicks) < all - allTicks;
    allTicks = all;
    idleTicks = idle;
  }

  private static long ticks(Matcher line, int column) {
    return Long.parseLong(line.group(column));
  }

  private String read() {
    try {
      return Files.readString(statistics);
    } catch (IOException e) {
      return "";
    }
  }
}
