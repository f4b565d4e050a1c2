package io.skerry.cli.bench;

import io.skerry.cli.bench.ContentOptions.Turn;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Benchmarks sequential I/O or, with `--random`, random reads.
@Command(
    name = "io",
    header = "Benchmark sequential writes and reads of one large file per thread.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry bench io --rounds 3 --cold",
      "  skerry bench io --threads 4 --size 1024 --json",
      "  skerry bench io --random --cold --threads 1,16",
      "  skerry bench io --threads 1 --files 64",
      "  skerry bench io --text --path /photos"
    })
public final class BenchIo implements Callable<Integer> {
  private static final int MIB = 1 << 20;
  private static final int SIZE = 1024;
  private static final int SIZE_MAX_MIB = 1 << 20;
  private static final int MAX_FILES = 10_000;
  private static final int WARM_UP_MIB = 64;
  private static final int PIECES = MIB / DataPattern.STEP;
  private static final double MAX_SECONDS = 3600;
  private static final int[] STREAMS = {1, 4};
  private static final int[] READERS = {1, 16};
  private static final int[] RANDOM_BYTES = {4096, 131_072};

  @Option(
      names = "--size",
      paramLabel = "MIB",
      description = "Total size of all files in MiB (default: 1024).")
  private int size = SIZE;

  @Option(
      names = "--random",
      description = "Benchmark random 4 KiB and 128 KiB reads of one file instead.")
  private boolean random;

  @Option(
      names = "--text",
      description = "Write compressible text instead of random bytes.")
  private boolean text;

  @Option(
      names = "--files",
      paramLabel = "N",
      description = "Number of files that each thread writes round-robin (default: 1).")
  private int open = 1;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Mixin private final ContentOptions content = new ContentOptions();

  private final CommandContext shell;

  public BenchIo(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (size < 1 || size > SIZE_MAX_MIB) {
      throw CommandException.usage("--size must be between 1 and " + SIZE_MAX_MIB);
    }
    if (open < 1 || open > MAX_FILES || (random && open != 1)) {
      throw CommandException.usage(
          "--files must be between 1 and " + MAX_FILES + " and cannot be combined with --random");
    }
    content.check();
    int[] counts = options.threadCounts(random ? READERS : STREAMS);
    ContentOptions.Work work = random ? this::scattered : this::streams;
    return BenchRun.run(shell, options, run -> content.run(run, counts, work));
  }

  private int size(Turn turn) {
    return turn.counted() ? size : Math.min(size, WARM_UP_MIB);
  }

  private void streams(BenchRun run, Turn turn) throws IOException, InterruptedException {
    Phase.Limits once = new Phase.Limits(turn.threads(), MAX_SECONDS, 1);
    int each = Math.max(1, size(turn) / turn.threads() / open);
    long bytes = (long) each * open * MIB;
    turn.beforeWriting();
    run.phase(
        "seq_write",
        once,
        bytes,
        (t, i) -> {
          write(run, paths(run, turn, t), each);
          return true;
        });
    turn.beforeReading();
    run.phase(
        "seq_read",
        once,
        bytes,
        (t, i) -> {
          for (String path : paths(run, turn, t)) {
            read(run, path, each);
          }
          return true;
        });
  }

  private List<String> paths(BenchRun run, Turn turn, int thread) {
    return IntStream.range(0, open)
        .mapToObj(i -> run.at(turn.dir() + "/stream" + (thread * open + i)))
        .toList();
  }

  private void write(BenchRun run, List<String> paths, int mebibytes) throws IOException {
    byte[] block = text ? DataPattern.text(1, MIB) : DataPattern.block(1, MIB);
    List<FileWriter> writers = new ArrayList<>();
    try {
      for (String path : paths) {
        writers.add(run.files().create(path, CreateOptions.defaults().withAllReceipts()));
      }
      for (int i = 0; i < mebibytes; i++) {
        DataPattern.stamp(block, MIB, (long) i * PIECES);
        for (FileWriter writer : writers) {
          long begin = System.nanoTime();
          writer.write(block, 0, MIB);
          run.called(begin);
        }
      }
      for (FileWriter writer : writers) {
        long begin = System.nanoTime();
        writer.close();
        run.called(begin);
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
        run.called(begin);
        DataPattern.check(block, MIB, (long) i * PIECES);
      }
      if (in.read() >= 0) {
        throw CommandException.of(path + ": longer than the expected " + mebibytes + " MiB");
      }
    }
  }

  private void scattered(BenchRun run, Turn turn) throws IOException, InterruptedException {
    int threads = turn.threads();
    String path = run.at(turn.dir() + "/random");
    write(run, List.of(path), size(turn));
    turn.beforeWriting(); // keep writeback out of the read measurements
    for (int bytes : RANDOM_BYTES) {
      List<FileReader> readers = new ArrayList<>();
      List<SplittableRandom> places = new ArrayList<>();
      byte[][] buffers = new byte[threads][bytes];
      for (int t = 0; t < threads; t++) {
        readers.add(run.files().open(path));
        places.add(new SplittableRandom(77L + t));
      }
      turn.beforeReading();
      long slots = (long) size(turn) * MIB / bytes;
      run.phase(
          "pread_" + bytes / 1024 + "k",
          new Phase.Limits(threads, turn.seconds(), Integer.MAX_VALUE),
          bytes,
          (t, i) -> {
            long position = places.get(t).nextLong(slots) * bytes;
            if (readers.get(t).read(position, buffers[t], 0, bytes) != bytes) {
              throw new EOFException(path + ": unexpected end of file before byte " + (position + bytes));
            }
            DataPattern.check(buffers[t], bytes, position / DataPattern.STEP);
            return true;
          });
      for (FileReader reader : readers) {
        reader.close();
      }
    }
  }
}
