package io.skerry.cli.bench;

import io.skerry.cli.bench.DataBenchOptions.Trial;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Benchmarks sequential I/O or, with `--random`, random reads.
@Command(
    name = "io",
    header = "Benchmark sequential writes and reads of one large file per thread.",
    footer = {
      "  skerry bench io --rounds 3 --cold",
      "  skerry bench io --threads 4 --size 1024 --json",
      "  skerry bench io --random --cold --threads 1,16",
      "  skerry bench io --threads 1 --files 64",
      "  skerry bench io --text --path /photos"
    })
public final class BenchIo extends Subcommand {
  private static final int MIB = 1 << 20;
  private static final int DEFAULT_SIZE_MIB = 1024;
  private static final int MAX_SIZE_MIB = 1 << 20;
  private static final int MAX_FILES = 10_000;
  private static final int WARM_UP_MIB = 64;
  private static final int PAGES_PER_MIB = MIB / DataPattern.PAGE_BYTES;
  private static final double MAX_SECONDS = 3600;
  private static final int[] SEQUENTIAL_THREADS = {1, 4};
  private static final int[] RANDOM_THREADS = {1, 16};
  private static final int[] RANDOM_BYTES = {4096, 131_072};

  @Option(
      names = "--size",
      paramLabel = "MIB",
      description = "Total size of all files in MiB (default: 1024).")
  private int size = DEFAULT_SIZE_MIB;

  @Option(
      names = "--random",
      description = "Benchmark random 4 KiB and 128 KiB reads of one file instead.")
  private boolean random;

  @Option(names = "--text", description = "Write compressible text instead of random bytes.")
  private boolean text;

  @Option(
      names = "--files",
      paramLabel = "N",
      description = "Number of files that each thread writes round-robin (default: 1).")
  private int filesPerThread = 1;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Mixin private final DataBenchOptions content = new DataBenchOptions();

  @Override
  public Integer call() throws IOException {
    CommandException.requireInRange("--size", size, 1, MAX_SIZE_MIB);
    if (filesPerThread < 1 || filesPerThread > MAX_FILES || (random && filesPerThread != 1)) {
      throw CommandException.usage(
          "--files must be between 1 and " + MAX_FILES + " and cannot be combined with --random");
    }
    content.validate();
    int[] counts = options.threadCounts(random ? RANDOM_THREADS : SEQUENTIAL_THREADS);
    DataBenchOptions.Workload work = random ? this::runRandom : this::runSequential;
    return BenchRun.run(context(), options, run -> content.run(run, counts, work));
  }

  private int size(Trial trial) {
    return trial.measured() ? size : Math.min(size, WARM_UP_MIB);
  }

  private void runSequential(BenchRun run, Trial trial) throws IOException, InterruptedException {
    Phase.Limits once = new Phase.Limits(trial.threads(), MAX_SECONDS, 1);
    int mibPerFile = Math.max(1, size(trial) / trial.threads() / filesPerThread);
    long bytes = (long) mibPerFile * filesPerThread * MIB;
    trial.beforeWriting();
    run.phase(
        "seq_write",
        once,
        bytes,
        (t, i) -> {
          write(run, paths(run, trial, t), mibPerFile);
          return true;
        });
    trial.beforeReading();
    run.phase(
        "seq_read",
        once,
        bytes,
        (t, i) -> {
          for (String path : paths(run, trial, t)) {
            read(run, path, mibPerFile);
          }
          return true;
        });
  }

  private List<String> paths(BenchRun run, Trial trial, int thread) {
    return IntStream.range(0, filesPerThread)
        .mapToObj(i -> run.resolve(trial.dir() + "/stream" + (thread * filesPerThread + i)))
        .toList();
  }

  private void write(BenchRun run, List<String> paths, int mebibytes) throws IOException {
    byte[] block = text ? DataPattern.text(1, MIB) : DataPattern.block(1, MIB);
    List<FileWriter> writers = new ArrayList<>();
    try {
      for (String path : paths) {
        writers.add(run.files().create(path, CreateOptions.defaults().waitingForAllReplicas()));
      }
      for (int i = 0; i < mebibytes; i++) {
        DataPattern.stamp(block, MIB, (long) i * PAGES_PER_MIB);
        for (FileWriter writer : writers) {
          long begin = System.nanoTime();
          writer.write(block, 0, MIB);
          run.recordCall(begin);
        }
      }
      for (FileWriter writer : writers) {
        long begin = System.nanoTime();
        writer.close();
        run.recordCall(begin);
      }
    } finally {
      writers.forEach(FileWriter::abort);
    }
  }

  private static void read(BenchRun run, String path, int mebibytes) throws IOException {
    byte[] block = new byte[MIB];
    try (FileReader reader = run.files().open(path);
        InputStream in = reader.stream()) {
      for (int i = 0; i < mebibytes; i++) {
        long begin = System.nanoTime();
        if (in.readNBytes(block, 0, MIB) != MIB) {
          throw CommandException.of(path + ": unexpected end of file after " + i + " MiB");
        }
        run.recordCall(begin);
        DataPattern.verify(block, MIB, (long) i * PAGES_PER_MIB);
      }
      if (in.read() >= 0) {
        throw CommandException.of(path + ": longer than the expected " + mebibytes + " MiB");
      }
    }
  }

  private void runRandom(BenchRun run, Trial trial) throws IOException, InterruptedException {
    int threads = trial.threads();
    String path = run.resolve(trial.dir() + "/random");
    write(run, List.of(path), size(trial));
    trial.beforeWriting(); // keep writeback out of the read measurements
    for (int bytes : RANDOM_BYTES) {
      List<FileReader> readers = new ArrayList<>();
      List<SplittableRandom> randoms = new ArrayList<>();
      byte[][] buffers = new byte[threads][bytes];
      for (int t = 0; t < threads; t++) {
        readers.add(run.files().open(path));
        randoms.add(new SplittableRandom(77L + t));
      }
      trial.beforeReading();
      long slots = (long) size(trial) * MIB / bytes;
      run.phase(
          "pread_" + bytes / 1024 + "k",
          new Phase.Limits(threads, trial.seconds(), Integer.MAX_VALUE),
          bytes,
          (t, i) -> {
            long position = randoms.get(t).nextLong(slots) * bytes;
            if (readers.get(t).read(position, buffers[t], 0, bytes) != bytes) {
              throw new EOFException(
                  path + ": unexpected end of file before byte " + (position + bytes));
            }
            DataPattern.verify(buffers[t], bytes, position / DataPattern.PAGE_BYTES);
            return true;
          });
      for (FileReader reader : readers) {
        reader.close();
      }
    }
  }
}
