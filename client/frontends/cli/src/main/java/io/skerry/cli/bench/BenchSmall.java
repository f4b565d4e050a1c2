package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Benchmarks small files.
@Command(
    name = "small",
    header = "Benchmark creating, reading and deleting small files.",
    footer = {
      "  skerry bench small --threads 16",
      "  skerry bench small --bytes 65537 --threads 1,8",
      "  skerry bench small --threads 1,8,32 --rounds 3 --json"
    })
public final class BenchSmall extends Subcommand {
  private static final int[] THREADS = {1, 8, 32};
  private static final int MAX_FILES = 20_000;
  private static final int BYTES = 4096;
  private static final int MAX_BYTES = 1 << 30;
  private static final int BUFFER_BYTES = 1 << 20;

  @Option(names = "--bytes", paramLabel = "N", description = "Size of each file (default: 4096).")
  private int bytes = BYTES;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Mixin private final DataBenchOptions content = new DataBenchOptions();

  @Override
  public Integer call() throws IOException {
    CommandException.requireInRange("--bytes", bytes, 1, MAX_BYTES);
    content.validate();
    int[] counts = options.threadCounts(THREADS);
    return BenchRun.run(context(), options, run -> content.run(run, counts, this::phases));
  }

  private void phases(BenchRun run, DataBenchOptions.Trial trial)
      throws IOException, InterruptedException {
    int threads = trial.threads();
    String dir = trial.dir() + "/t";
    int[] created = new int[threads];
    run.createThreadDirectories(trial.dir() + "/", threads);
    Phase.Limits limits =
        new Phase.Limits(threads, trial.seconds(), Math.max(1, MAX_FILES / threads));
    byte[][] buffers = new byte[threads][];
    Arrays.setAll(buffers, t -> DataPattern.block(t, Math.min(bytes, BUFFER_BYTES)));
    trial.beforeWriting();
    run.phase(
        "small_create" + sizeSuffix(),
        limits,
        bytes,
        (t, i) -> {
          create(run.files(), path(run, dir + t, i), buffers[t], i);
          created[t] = i + 1;
          return true;
        });
    trial.beforeReading();
    run.phase(
        "small_read" + sizeSuffix(),
        limits,
        bytes,
        (t, i) -> i < created[t] && read(run.files(), path(run, dir + t, i), buffers[t], i));
    run.phase(
        "small_delete",
        limits,
        0,
        (t, i) -> {
          if (i >= created[t]) {
            return false;
          }
          run.files().delete(path(run, dir + t, i));
          return true;
        });
  }

  private String sizeSuffix() {
    return bytes % 1024 == 0 ? bytes / 1024 + "k" : bytes + "b";
  }

  /// Returns a file's first page number. The stride is odd and exceeds the pages per file, so that
  /// even consecutive one-byte files differ.
  private static long firstPage(int file) {
    return (file + 1L) * (MAX_BYTES / DataPattern.PAGE_BYTES + 1);
  }

  private void create(FileSystem files, String path, byte[] buffer, int fileIndex)
      throws IOException {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().waitingForAllReplicas())) {
      for (int offset = 0; offset < bytes; offset += buffer.length) {
        int length = Math.min(buffer.length, bytes - offset);
        DataPattern.stamp(buffer, length, firstPage(fileIndex) + offset / DataPattern.PAGE_BYTES);
        writer.write(buffer, 0, length);
      }
    }
  }

  private boolean read(FileSystem files, String path, byte[] buffer, int fileIndex)
      throws IOException {
    try (FileReader reader = files.open(path);
        InputStream in = reader.stream()) {
      for (int offset = 0; offset < bytes; offset += buffer.length) {
        int length = Math.min(buffer.length, bytes - offset);
        if (in.readNBytes(buffer, 0, length) != length) {
          throw CommandException.of(path + ": has fewer than " + bytes + " bytes");
        }
        DataPattern.verify(buffer, length, firstPage(fileIndex) + offset / DataPattern.PAGE_BYTES);
      }
      if (in.read() >= 0) {
        throw CommandException.of(path + ": has more than " + bytes + " bytes");
      }
      return true;
    }
  }

  /// Temporary names get no file versions, so deleting frees the data in every namespace.
  private static String path(BenchRun run, String directory, int index) {
    return run.resolve(directory + "/f" + index + ".tmp");
  }
}
