package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the last part of files.
@Command(
    name = "tail",
    header = "Print the last lines of files.",
    footer = {
      "  skerry tail /demo/app.log            the last 10 lines",
      "  skerry tail -n 100 /demo/app.log",
      "  skerry tail -n +5 /demo/app.log      start at line 5",
      "  skerry tail -c 1K /demo/app.log"
    })
public final class TailCommand extends PathCommand {
  private static final int BLOCK_BYTES = 64 * 1024;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "[+]N",
      defaultValue = "10",
      description = "Print the last N lines (default: 10), or start at line N with +N.")
  private String lines = "10";

  @Option(
      names = {"-c", "--bytes"},
      paramLabel = "[+]N",
      description = "Print the last N bytes, or start at byte N with +N.")
  private Optional<String> bytes = Optional.empty();

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files to print.")
  private List<String> paths = List.of();

  private boolean first = true;

  @Override
  public Integer call() {
    long amount = amount(bytes.orElse(lines));
    boolean fromStart = bytes.orElse(lines).startsWith("+");
    return forEachPath(paths, (files, path) -> write(files, path, amount, fromStart));
  }

  private static long amount(String text) {
    String digits = text.startsWith("+") || text.startsWith("-") ? text.substring(1) : text;
    return Quantity.parseBytes(digits);
  }

  private void write(FileSystem files, RemotePath path, long amount, boolean fromStart)
      throws IOException {
    try (FileReader reader = files.open(path.path())) {
      if (hasSeveralPaths()) {
        if (!first) {
          printLine("");
        }
        printLine("==> " + path.path() + " <==");
        first = false;
      }
      copy(reader, startOffset(reader, amount, fromStart));
    }
  }

  private long startOffset(FileReader reader, long amount, boolean fromStart) throws IOException {
    long skipped = Math.max(0, amount - 1);
    if (bytes.isPresent()) {
      return fromStart ? Math.min(skipped, reader.size()) : Math.max(0, reader.size() - amount);
    }
    return fromStart ? offsetAfterLines(reader, skipped) : offsetOfLastLines(reader, amount);
  }

  private static long offsetAfterLines(FileReader reader, long count) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    long position = 0;
    long remaining = count;
    try (InputStream stream = reader.stream()) {
      for (int n = stream.read(block); n >= 0 && remaining > 0; n = stream.read(block)) {
        for (int i = 0; i < n && remaining > 0; i++) {
          position++;
          if (block[i] == '\n') {
            remaining--;
          }
        }
      }
    }
    return position;
  }

  /// Scans backward and returns the offset at which the last `count` lines start.
  private static long offsetOfLastLines(FileReader reader, long count) throws IOException {
    if (count == 0) {
      return reader.size();
    }
    byte[] block = new byte[BLOCK_BYTES];
    long seen = 0;
    for (long end = reader.size(); end > 0; ) {
      long from = Math.max(0, end - BLOCK_BYTES);
      int length = (int) (end - from);
      readFully(reader, from, block, length);
      for (int i = length - 1; i >= 0; i--) {
        boolean closesLastLine = from + i == reader.size() - 1;
        if (block[i] == '\n' && !closesLastLine && ++seen == count) {
          return from + i + 1;
        }
      }
      end = from;
    }
    return 0;
  }

  private static void readFully(FileReader reader, long position, byte[] block, int length)
      throws IOException {
    int done = 0;
    while (done < length) {
      int n = reader.read(position + done, block, done, length - done);
      if (n <= 0) {
        throw CommandException.of(
            reader.status().path() + ": unexpected end of file at byte " + (position + done));
      }
      done += n;
    }
  }

  private void copy(FileReader reader, long from) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    try (InputStream stream = reader.stream(from)) {
      for (int n = stream.read(block); n >= 0; n = stream.read(block)) {
        terminal().out().write(block, 0, n);
        if (terminal().hasOutputError()) {
          return;
        }
      }
    }
  }
}
